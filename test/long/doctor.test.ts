// The slow part of the doctor's table of troubles.
import { suite } from "node:test";
import { testTroubles } from "../operations/troubles.ts";

void suite("doctor", { concurrency: 2 }, () => testTroubles("long"));
