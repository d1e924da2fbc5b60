// Under each flood, the member's peak of resident memory must stay near its budget.
import { testFloods } from "../overload/floods.ts";

testFloods({ measures: true });
