import type { Fileset } from '../../model/project/fileset.js';
import type { MergeStep } from '../../model/project/merge.js';
import type { Owner, SafeTree } from './safe-tree.js';

/** Writes all of a fileset into a folder that no container uses yet. */
export async function unpack(tree: SafeTree, { manifest, files }: Fileset, owner: Owner): Promise<void> {
  for (const [path, entry] of manifest) if (entry.kind !== 'file') await tree.put(path, entry, { owner });
  for await (const { path, entry, content } of files) await tree.put(path, entry, { owner, content });
}

/** Each step is on the disk before the next. A merge that is cut short can be planned again. */
export async function applySteps(tree: SafeTree, { files }: Fileset, steps: readonly MergeStep[]): Promise<void> {
  const wanted = new Set<string>();
  for (const step of steps) {
    if (step.do === 'remove') await tree.remove(step.path);
    else if (step.do === 'chmod') await tree.chmod(step.path, step.mode);
    else if (step.entry.kind === 'file') wanted.add(step.path);
    else await tree.put(step.path, step.entry, { flush: true });
  }
  if (wanted.size === 0) return;
  for await (const { path, entry, content } of files)
    if (wanted.has(path)) await tree.put(path, entry, { content, flush: true });
}
