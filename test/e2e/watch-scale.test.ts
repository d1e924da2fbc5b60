// Judges the events that many watchers get.
import { testManyWatchers } from "./watch-scale.ts";

testManyWatchers({ measures: false });
