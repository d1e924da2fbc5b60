// The messages that the last release's tests and manual quote, and that have been reworded since.
// `npm run test:released` replaces only this text, and still runs the tests. The list is emptied at each release.
import { commandRewordings } from "./reworded-commands.ts";

type Rewording = { readonly file: string; readonly from: string; readonly to: string };

export const rewordings: readonly Rewording[] = [...commandRewordings];
