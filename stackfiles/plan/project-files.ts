/**
 * The lines and warnings of a deploy's plan about project files: the local files beside the stack file that services
 * bind-mount, and that a deploy uploads. Read-only paths are copied for each task. Writable paths are merged into a
 * volume, where files that tasks have written take precedence.
 * In a `ProjectMount`, `volume` is empty for a read-only copy, `file` is empty for a folder, `digest` is empty if there
 * are no files, and `is_data` means that the volume was created without project files, and only has what tasks write.
 * `preview` is the managers' dry run of the change. Pure.
 */
import { posix } from 'node:path';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import { isJob } from '../../model/service/mode.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { MergeConflict } from '../../proto/gen/swarm/v1/MergeConflict.js';
import type { PreviewFilesetResponse } from '../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ProjectFiles } from '../project-files/resolve.js';

const LISTED_PATHS_MAX = 10;

/**
 * Describes what a new mount becomes, or which files of an existing mount change. `before`: the service's current
 * mount.
 */
export function describeMountChange(
  { path, file, digest, volume, is_data }: ProjectMount,
  before: ProjectMount | undefined,
  preview: PreviewFilesetResponse | undefined,
): string | undefined {
  if (!before && volume === '')
    return `${path}: ${digest === '' ? 'an empty folder' : 'copied to the nodes of its tasks'}`;
  if (!before || (before.is_data && !is_data))
    return `${path}: in the volume ${volume}${is_data ? '' : ", with the project's files"}`;
  const changes = (['changed', 'added', 'removed'] as const).flatMap((changeKind) => {
    const paths = (preview?.[changeKind] ?? []).map((changedPath) => changedPath || '.');
    return paths.length > 0 ? `${changeKind} ${formatShortList(paths, LISTED_PATHS_MAX)}` : [];
  });
  // An equal digest does not prove that nothing changes: after a failed deploy, the folder's files may differ from the
  // digest in the services' specifications.
  if (before.digest === digest && changes.length === 0) return undefined;
  return `${path}: ${(file === '' && changes.join('; ')) || 'changed'}`;
}

/** Describes the service's new mounts that stay bind mounts of host paths, and are not uploaded. */
export function describeHostMounts(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  onHosts: ProjectFiles['onHosts'],
): string[] {
  const hasMount = (version: ServiceSpec | undefined, path: string): boolean =>
    version?.task_template.container_spec.mounts.some(({ source }) => source === path) ?? false;
  return [...onHosts]
    .filter(([hostPath]) => hasMount(spec, hostPath) && !hasMount(before, hostPath))
    .map(([hostPath, { path, nodes }]) => `${path}: stays ${hostPath} on ${formatShortList(nodes) || 'the hosts'}`);
}

const CONFLICT_CAUSES: Record<MergeConflict['cause'], string> = {
  written: 'a task has written its own version',
  deleted: 'a task has deleted what was there',
  data: 'tasks keep binary files in the same folder',
  irreversible: 'no rollback could undo that deletion. Remove such files with "swarm exec"',
};

/** Explains why changed project files will not reach the tasks, and how the user can force them. */
export function listConflictWarnings(
  specs: readonly ServiceSpec[],
  mount: ProjectMount,
  before: ProjectMount | undefined,
  { conflicts, removed, unanswered_nodes }: PreviewFilesetResponse,
): Warning[] {
  const toLocalPath = ({ path }: MergeConflict): string => (mount.file === '' ? `${mount.path}/${path}` : mount.path);
  const longRunning = specs.filter((spec) => !isJob(spec));
  const warnings = [...Map.groupBy(conflicts, ({ cause }) => cause)].map(([cause, group]) => {
    const example = cause === 'irreversible' ? undefined : group.find(({ path }) => !removed.includes(path));
    const command =
      example &&
      longRunning.map((spec) => buildCopyCommand(spec, mount, example.path, toLocalPath(example))).find(Boolean);
    const advice = command
      ? ` To use the project's version, deploy, then run "${command}", and restart the service`
      : '';
    return createWarning(
      'file_change_not_applied',
      `the project's change of ${formatShortList(group.map(toLocalPath), LISTED_PATHS_MAX)} is not applied, since ${CONFLICT_CAUSES[cause]}.${advice}`,
    );
  });
  if (unanswered_nodes.length === 0 || before?.digest === mount.digest) return warnings;
  const uncertainty = `${formatShortList(unanswered_nodes)} has not answered, so it is unknown whether all changes of ${mount.path} arrive`;
  return [...warnings, createWarning('file_change_unchecked', `${uncertainty}. What tasks have written there stays`)];
}

/** Warns about deletions from a folder that tasks write to. A project file there may be the only copy of an upload. */
export function listDeletionWarnings(
  stack: string,
  { path }: ProjectMount,
  { deletions }: PreviewFilesetResponse,
): Warning[] {
  if (deletions.length === 0) return [];
  const undo = `"swarm stack rollback ${shellQuote(stack)}" undoes that`;
  return [
    createWarning(
      'files_deleted',
      `this deletes ${formatShortList(deletions, LISTED_PATHS_MAX)} from ${path}, a folder that tasks write to. ${undo}`,
    ),
  ];
}

/**
 * Returns a shell command that overwrites the file in a task. `swarm cp` would make root the owner, and cannot replace
 * a file that is itself a mount.
 */
function buildCopyCommand(
  { name, task_template }: ServiceSpec,
  { volume }: ProjectMount,
  path: string,
  localPath: string,
): string {
  for (const { source, target, read_only, volume_options: options } of task_template.container_spec.mounts) {
    const relativePath = posix.relative(`/${options?.subpath ?? ''}`, `/${path}`);
    if (source !== volume || read_only || relativePath.startsWith('..')) continue;
    return `swarm exec -i ${name} tee ${shellQuote(posix.join(target, relativePath))} < ${shellQuote(localPath)} >/dev/null`;
  }
  return '';
}
