/** Finds out whether a deploy replaces an edit that was made in the web UI. */
import { createHash } from 'node:crypto';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { parseManifest } from '../../model/project/manifest.js';
import { findInnerPath, selectUploadedMounts } from '../../model/project/mounted-files.js';
import { findDeploySources } from '../../model/revision/sources.js';
import { beganInWebUi } from '../../model/stack/definition.js';
import { listLostEdits, toStackContent } from '../../model/stack/edit.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import type { StackRevision } from '../../proto/types.js';
import { listPlannedSpecs, type DeployPlan } from '../../stackfiles/plan/operations.js';
import { listDeployedMounts } from '../../stackfiles/project-files/layout.js';
import type { LocalFileset } from '../../stackfiles/project-files/reader.js';
import type { DeployContext } from '../context.js';
import { fetchStoredFiles, type StoredStackFiles } from './stored-files.js';

export interface PlannedFiles {
  plan: DeployPlan;
  stackFiles?: StackFiles | undefined;
  filesets?: readonly LocalFileset[] | undefined;
}

/**
 * Returns undefined if the stack's files were not edited in the web UI, or if the planned files have that edit too.
 * `onlyIfRecorded` ignores files that no checkout has preceded.
 */
export async function describeReplacedEdit(
  context: DeployContext<'getCluster' | 'getStackDefinition'>,
  history: readonly StackRevision[],
  planned: PlannedFiles,
  { onlyIfRecorded = false } = {},
): Promise<string | undefined> {
  const { stack } = planned.plan;
  const last = findDeploySources(history);
  if (!last?.is_from_web_ui) return undefined;
  const stored = await fetchStoredFiles(context, stack);
  const lost = stored && listReplacedParts(stored, planned);
  const hasCheckout = stored?.edit && !beganInWebUi(stored.definition.files);
  if (lost?.length === 0 || (onlyIfRecorded && !hasCheckout)) return undefined;
  const origin = history.find(({ sources }) => sources?.is_from_web_ui && sources.definition_id === last.definition_id);
  const author = stored?.edit?.author ?? origin?.author;
  const details = origin ? ` (revision ${origin.number}${author ? `, by ${author}` : ''})` : '';
  const replaced = `this deploy replaces an edit of stack ${stack} that was made in the web UI${details}`;
  const operands = `${shellQuote(stack)}${origin ? ` ${origin.number}` : ''}`;
  if (lost)
    return `${replaced}, in ${formatShortList(lost)}. To keep it, run "swarm stack export --patch ${operands} | git apply" in the stack file's folder`;
  return `${replaced}. ${stored ? `To get its files, run "swarm stack export -o FOLDER ${operands}"` : 'A rollback brings it back'}`;
}

/** Returns undefined if the edit is not known in detail. */
function listReplacedParts(
  { definition: { files }, mountedFiles, content, edit }: StoredStackFiles,
  planned: PlannedFiles,
): string[] | undefined {
  // The record of such files starts at the first upload, which no checkout may have.
  if (beganInWebUi(files)) return undefined;
  if (!edit || !planned.stackFiles) return undefined;
  if (edit.originals.some(({ path, is_deleted }) => !is_deleted && !content.files.has(path))) return undefined;
  const editedMounts = mountedFiles.filter(({ path }) => edit.originals.some((original) => original.path === path));
  const plannedMounts = [
    ...editedMounts.filter(({ path, data }) => keepsMountedFile(planned, path, data)),
    ...edit.originals.filter(({ path, is_deleted }) => is_deleted && !keepsMountedFile(planned, path, undefined)),
  ];
  return listLostEdits(edit, toStackContent(files, editedMounts), toStackContent(planned.stackFiles, plannedMounts));
}

/** A mount that the deploy does not upload keeps its files. `data` is undefined for a deleted file. */
function keepsMountedFile({ plan, filesets = [] }: PlannedFiles, path: string, data: Buffer | undefined): boolean {
  const mounts = selectUploadedMounts(listDeployedMounts({ specs: listPlannedSpecs(plan) }));
  const hash = data && createHash('sha256').update(data).digest('hex');
  return mounts.every((mount) => {
    const innerPath = findInnerPath(mount, mounts, path);
    const manifest = filesets.find(({ digest }) => digest === mount.digest)?.manifest;
    if (innerPath === undefined || manifest === undefined) return true;
    const entry = parseManifest(manifest).get(innerPath);
    return (entry?.kind === 'file' ? entry.hash : undefined) === hash;
  });
}
