import { render } from "preact";
import { App } from "./app.tsx";
import { onKeyDown } from "./keyboard.ts";

addEventListener("keydown", onKeyDown);
render(<App />, document.querySelector("#console")!);
