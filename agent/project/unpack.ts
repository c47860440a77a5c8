import { buffer } from 'node:stream/consumers';
import type { Millis } from '../../lib/clock.js';
import type { Fileset } from '../../model/project/fileset.js';
import type { Manifest } from '../../model/project/manifest.js';
import type { MergeStep } from '../../model/project/merge.js';
import type { Owner, SafeTree } from './safe-tree.js';

/** Writes all of a fileset into a folder that no container uses yet. */
export async function unpack(
  tree: SafeTree,
  { manifest, files }: Fileset,
  { owner, time }: { owner: Owner; time: Millis },
): Promise<void> {
  for (const [path, entry] of manifest) if (entry.kind !== 'file') await tree.put(path, entry, { owner });
  for await (const { path, entry, content } of files) await tree.put(path, entry, { owner, content, time });
}

/** Each step is on the disk before the next. `mounted`: the paths that running tasks mount by themselves. */
export async function applySteps(
  tree: SafeTree,
  { files }: Fileset,
  steps: readonly MergeStep[],
  { time, mounted }: { time: Millis; mounted: ReadonlySet<string> | undefined },
): Promise<void> {
  const wanted = new Set<string>();
  for (const step of steps) {
    if (step.do === 'remove') await tree.remove(step.path);
    else if (step.do === 'chmod') await tree.chmod(step.path, step.mode);
    else if (step.entry.kind === 'file') wanted.add(step.path);
    else await tree.put(step.path, step.entry, { flush: true });
  }
  if (wanted.size === 0) return;
  for await (const { path, entry, content } of files) {
    if (!wanted.has(path)) continue;
    // A container keeps the file that it has mounted, and would write to a deleted one.
    if (mounted?.has(path)) await tree.overwrite(path, entry, { content: await buffer(content), time });
    else await tree.put(path, entry, { content, time, flush: true });
  }
}

/** Gives the files that still have the time of the last merge that of this one. */
export async function retime(tree: SafeTree, base: Manifest, before: Millis | undefined, time: Millis): Promise<void> {
  for (const [path, { kind }] of base) {
    const stats = kind === 'file' ? await tree.stat(path) : undefined;
    if (stats && Math.abs(stats.mtimeMs - (before ?? stats.mtimeMs)) < 1) await tree.touch(path, time);
  }
}
