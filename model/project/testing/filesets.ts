/** Filesets from texts, for tests. */
import { createHash } from 'node:crypto';
import { packFileset } from '../fileset.js';
import {
  computeManifestDigest,
  looksBinary,
  serializeManifest,
  getParentPath,
  type ManifestEntry,
} from '../manifest.js';

/** Contents by path. A content that begins with "-> " is a symbolic link, and a path that ends with "/" a folder. */
export type Tree = Readonly<Record<string, string>>;

export function filesetOf(tree: Tree) {
  const manifest = new Map<string, ManifestEntry>([['', { kind: 'folder', mode: 0o755 }]]);
  for (const [path, text] of Object.entries(tree)) {
    for (let folder = getParentPath(path); folder !== ''; folder = getParentPath(folder))
      manifest.set(folder, { kind: 'folder', mode: 0o755 });
    if (!path.endsWith('/')) manifest.set(path, entryOf(text));
  }
  const text = serializeManifest(manifest);
  const pack = () => packFileset(text, (path) => Promise.resolve(Buffer.from(tree[path] ?? '')));
  return { digest: computeManifestDigest(text), text, pack };
}

function entryOf(text: string): ManifestEntry {
  if (text.startsWith('-> ')) return { kind: 'link', target: text.slice(3) };
  const content = Buffer.from(text);
  const hash = createHash('sha256').update(content).digest('hex');
  return { kind: 'file', mode: 0o644, size: content.length, hash, isBinary: looksBinary(content) };
}
