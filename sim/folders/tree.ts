import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

/** The contents of files, by their paths. */
export type Tree = Readonly<Record<string, string>>;

export function readTree(top: string): Tree {
  const paths = fs.readdirSync(top, { recursive: true, encoding: 'utf8' });
  const files = paths.filter((path) => fs.statSync(join(top, path)).isFile()).sort();
  return Object.fromEntries(files.map((path) => [path, fs.readFileSync(join(top, path), 'utf8')]));
}

/** Undefined removes a file, and its folder if that is then empty, as git does. */
export function writeTree(top: string, files: Partial<Tree>): void {
  for (const [path, text] of Object.entries(files)) {
    const [place, folder] = [join(top, path), dirname(join(top, path))];
    if (text !== undefined) {
      fs.mkdirSync(folder, { recursive: true });
      fs.writeFileSync(place, text);
    } else if (fs.existsSync(place)) {
      fs.rmSync(place);
      if (folder !== top && fs.readdirSync(folder).length === 0) fs.rmdirSync(folder);
    }
  }
}
