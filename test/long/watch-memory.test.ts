// Bounds the resident memory of many watchers, and of clients that do not read.
import { testManyWatchers } from "../e2e/watch-scale.ts";

testManyWatchers({ measures: true });
