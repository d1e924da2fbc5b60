// The commands of a page as its reader types them: the blocks marked `sh`, one after the other in one shell.
// docs/internals/writing.md explains the remarks behind `sh`, which readers do not see.
import { globSync, readFileSync } from "node:fs";
import { readIndex } from "../../tools/manual/index-page.ts";
import { type Fence, fencesOf } from "../../tools/manual/markdown.ts";

export interface Block {
  readonly line: number;
  /** Empty, `retry`, `background` or `fails`. */
  readonly remark: string;
  readonly commands: string;
  /** The expected output, if the page shows one. */
  readonly prints: string | undefined;
}

/** These show signatures and help texts, and no examples. */
const generated = /^docs\/reference\/(api-\w+|etcdctl|etcdutl|flags|metrics|quorate)\.md$/;

/** The pages whose examples are tested, in the order of the manual's index. */
export function userPages(): string[] {
  const pages = globSync(["docs/*.md", "docs/reference/*.md", "deploy/**/*.md"]);
  const order = readIndex().flatMap(({ entries }) => entries.map(({ path }) => path));
  const written = pages.filter((page) => !generated.test(page));
  return ["README.md", ...written.toSorted((a, b) => order.indexOf(a) - order.indexOf(b))];
}

export const isLeftOut = ({ remark }: Fence): boolean => remark.startsWith("not run");
export const isSavedFile = ({ remark }: Fence): boolean => /^[\w-]+\.\w+$/.test(remark);
const isRun = (fence: Fence): boolean => fence.language === "sh" && !isLeftOut(fence);

/** Returns nothing for a page without commands. */
export function blocksOf(page: string): Block[] {
  const fences = fencesOf(readFileSync(page, "utf8"));
  if (!fences.some(isRun)) return [];
  return fences.flatMap((fence, at): Block[] => {
    const { line, remark, body } = fence;
    if (isSavedFile(fence)) {
      const commands = `cat > ${remark} <<'END_OF_FILE'\n${body}END_OF_FILE`;
      return [{ line, remark: "", commands, prints: undefined }];
    }
    if (!isRun(fence)) return [];
    const next = fences[at + 1];
    const prints = next?.language === "text" && next.followsBlock ? next.body : undefined;
    return [{ line, remark, commands: body, prints }];
  });
}

/** Whether `printed` is what the page shows, white space at line ends aside. */
export function isShown(shown: string, printed: string): boolean {
  const lines = (text: string): string => text.trim().replaceAll(/[ \t]+$/gm, "");
  const parts = lines(shown).split("…");
  const pattern = parts.map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`));
  return new RegExp(`^${pattern.join("[^]*?")}$`).test(lines(printed));
}
