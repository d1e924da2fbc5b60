// A file of its own, so that it is loaded only when an endpoint says https.
export { defaultTls } from "../../../io/http/index.ts";
