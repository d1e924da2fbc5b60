// The commands of a page as its reader types them: the blocks marked `sh`, one after the other in one shell.
// A block that cannot run here says so behind `sh`: "not run: why". A `text` block right behind one is what
// it prints; `…` stands for anything. A block with a file's name behind its language is saved as that file.
import { globSync, readFileSync } from "node:fs";
import { type Fence, fencesOf } from "../../tools/manual/markdown.ts";

export interface Block {
  readonly line: number;
  readonly commands: string;
  /** The expected output, if the page shows one. */
  readonly prints: string | undefined;
}

/** The pages whose examples are tested. The generated pages show signatures and help texts. */
export const userPages = (): string[] =>
  globSync(["README.md", "docs/*.md", "docs/reference/variables.md", "deploy/**/*.md"]).toSorted();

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
      return [
        {
          line,
          commands: `cat > ${remark} <<'END_OF_FILE'\n${body}END_OF_FILE`,
          prints: undefined,
        },
      ];
    }
    if (!isRun(fence)) return [];
    const next = fences[at + 1];
    const prints = next?.language === "text" && next.followsBlock ? next.body : undefined;
    return [{ line, commands: body, prints }];
  });
}

/** Whether `printed` is what the page shows, white space at line ends aside. */
export function isShown(shown: string, printed: string): boolean {
  const lines = (text: string): string => text.trim().replaceAll(/[ \t]+$/gm, "");
  const parts = lines(shown).split("…");
  const pattern = parts.map((part) => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`));
  return new RegExp(`^${pattern.join("[^]*?")}$`).test(lines(printed));
}

/** A shell script that runs the blocks and keeps what each printed in `FOLDER/N`, with its status. */
export const scriptOf = (blocks: readonly Block[], folder: string): string =>
  blocks
    .map(
      ({ commands }, at) =>
        `{\n${commands}\n} >'${folder}/${at}' 2>'${folder}/${at}.err'; echo $? >'${folder}/${at}.status'`,
    )
    .join("\n");
