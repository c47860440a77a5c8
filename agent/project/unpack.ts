/**
 * Writes a "fileset" into a folder on this node. Its manifest lists its paths. It is written either all at once, or in
 * steps that merge it with an earlier version. `tree` is the target folder, and `time` the modification time that
 * written files get.
 */
import { buffer } from 'node:stream/consumers';
import type { Millis } from '../../lib/clock.js';
import type { Fileset } from '../../model/project/fileset.js';
import type { FilesetManifest } from '../../model/project/manifest.js';
import type { MergeStep } from '../../model/project/merge.js';
import type { FileOwnerIds, SafeTree } from './safe-tree.js';

/** Writes all of a fileset into a folder that no container uses yet. */
export async function unpackFileset(
  tree: SafeTree,
  { manifest, files }: Fileset,
  { owner, time }: { owner: FileOwnerIds; time: Millis },
): Promise<void> {
  for (const [path, entry] of manifest) if (entry.kind !== 'file') await tree.put(path, entry, { owner });
  for await (const { path, entry, content } of files) await tree.put(path, entry, { owner, content, time });
}

/**
 * Updates an earlier version of the fileset in `tree`. Each step is flushed to disk before the next. `mounted` has the
 * paths of the files that running tasks bind-mount as single files.
 */
export async function applyMergeSteps(
  tree: SafeTree,
  { files }: Fileset,
  steps: readonly MergeStep[],
  { time, mounted }: { time: Millis; mounted: ReadonlySet<string> | undefined },
): Promise<void> {
  const filesToWrite = new Set<string>();
  for (const step of steps) {
    if (step.do === 'remove') await tree.remove(step.path);
    else if (step.do === 'chmod') await tree.chmod(step.path, step.mode);
    else if (step.entry.kind === 'file') filesToWrite.add(step.path);
    else await tree.put(step.path, step.entry, { flush: true });
  }
  if (filesToWrite.size === 0) return;
  for await (const { path, entry, content } of files) {
    if (!filesToWrite.has(path)) continue;
    // Rewrite a mounted file in place. If it were replaced, the container would keep writing to the deleted file.
    if (mounted?.has(path)) await tree.overwrite(path, entry, { content: await buffer(content), time });
    else await tree.put(path, entry, { content, time, flush: true });
  }
}

/**
 * Sets the modification time `time` on those files of the manifest that still have `previousTime`, the time of the
 * previous merge. If `previousTime` is undefined, all of them get it.
 */
export async function updateFileTimes(
  tree: SafeTree,
  manifest: FilesetManifest,
  previousTime: Millis | undefined,
  time: Millis,
): Promise<void> {
  for (const [path, { kind }] of manifest) {
    const stats = kind === 'file' ? await tree.stat(path) : undefined;
    if (stats && Math.abs(stats.mtimeMs - (previousTime ?? stats.mtimeMs)) < 1) await tree.touch(path, time);
  }
}
