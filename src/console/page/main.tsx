import { render } from "preact";

render(<h1>Quorate console</h1>, document.querySelector("#console")!);
