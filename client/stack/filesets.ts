/**
 * Previews and uploads the local files that a stack's services bind-mount. A fileset is one such file or folder from
 * the project (the directory of the stack files), identified by its digest. The managers store it, and nodes copy it
 * for tasks or merge it into a volume. A data folder (`is_data`) is one whose content tasks write, so deploys do not
 * update it. An empty `digest` means that a mount has no files, and an empty `volume` that its files are not merged
 * into a volume.
 */
import { swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { withFolderVersions } from '../../model/project/mounts.js';
import type { Warning } from '../../model/warnings/warning.js';
import type { FolderVersion } from '../../proto/gen/swarm/v1/FolderVersion.js';
import type { PreviewFilesetResponse } from '../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { PlanOperation, DeployPlan } from '../../stackfiles/plan/operations.js';
import {
  listConflictWarnings,
  listDeletionWarnings,
  describeMountChange,
  describeHostMounts,
} from '../../stackfiles/plan/project-files.js';
import type { LocalFileset } from '../../stackfiles/project-files/reader.js';
import type { ProjectFiles } from '../../stackfiles/project-files/resolve.js';
import type { DeployContext, DeployReporter } from '../context.js';

const getProjectMounts = (spec: ServiceSpec | null | undefined): readonly ProjectMount[] =>
  spec?.task_template.container_spec.project_mounts ?? [];

/**
 * Adds to the plan which files change, and warns about changes that will not reach a volume. `onHosts`: the project's
 * paths that stay bind mounts of the host. `folders`: for a rollback, the fileset that each volume had in the target
 * revision.
 */
export async function withFileChanges(
  { cluster, call }: DeployContext<'previewFileset'>,
  plan: DeployPlan,
  { filesets = [], onHosts = new Map(), warnings: projectWarnings = [] }: Partial<ProjectFiles> = {},
  folders: readonly FolderVersion[] = [],
): Promise<DeployPlan> {
  const { stack } = plan;
  const previewCache = new Map<string, Promise<PreviewFilesetResponse>>();
  /**
   * Asks the managers which files a mount would change. There is nothing to preview if the mount has no files, if it is
   * a data folder that is new or was one before, or if it has no volume and its files are unchanged or new.
   */
  const fetchPreview = ({ digest, volume, is_data }: ProjectMount, deployedMount: ProjectMount | undefined) => {
    const { digest: deployed_digest = '', is_data: wasDataFolder = true } = deployedMount ?? {};
    if (digest === '' || (is_data && wasDataFolder) || (volume === '' && [digest, ''].includes(deployed_digest)))
      return undefined;
    const key = `${digest} ${deployed_digest} ${volume}`;
    const manifestText = digest === deployed_digest ? '' : filesets.find((item) => item.digest === digest)?.manifest;
    const request = {
      fileset: { stack, digest },
      manifest: Buffer.from(manifestText ?? ''),
      deployed_digest,
      volume,
      with_manifest: false,
    };
    return previewCache.getOrInsertComputed(key, () => cluster.previewFileset(request, call));
  };
  const specs = plan.operations.flatMap((item) => (item.kind === 'service' && item.spec) || []);
  const warnings = new Map<string, Warning[]>();
  /** The volumes whose previously deployed fileset the managers no longer have. */
  const volumesWithLostFileset = new Set<string>();
  const addFileChanges = async (operation: PlanOperation): Promise<PlanOperation> => {
    if (operation.kind !== 'service' || !operation.spec) return operation;
    const { spec, current } = operation;
    const lines = getProjectMounts(withFolderVersions(spec, folders)).map(async (mount) => {
      const deployedMount = getProjectMounts(current?.spec).find(
        ({ path, volume }) => path === mount.path && volume === mount.volume,
      );
      const preview = await fetchPreview(mount, deployedMount);
      if (preview && !warnings.has(mount.path))
        warnings.set(mount.path, [
          ...listConflictWarnings(specs, mount, deployedMount, preview),
          ...listDeletionWarnings(stack, mount, preview),
        ]);
      if (preview?.is_deployed_lost && mount.volume !== '') volumesWithLostFileset.add(mount.volume);
      return describeMountChange(mount, deployedMount, preview);
    });
    const files = [...new Set(await Promise.all(lines)), ...describeHostMounts(spec, current?.spec, onHosts)].filter(
      (line) => line !== undefined,
    );
    return files.length > 0 ? { ...operation, files } : operation;
  };
  const operations = await Promise.all(plan.operations.map(addFileChanges));
  const newWarnings = [...projectWarnings, ...[...warnings.values()].flat().sort()];
  return {
    ...plan,
    operations,
    ...(volumesWithLostFileset.size > 0 && { lostFolders: [...volumesWithLostFileset] }),
    ...(newWarnings.length > 0 && { warnings: [...(plan.warnings ?? []), ...newWarnings] }),
  };
}

/**
 * Uploads the missing filesets, and resolves when a majority of the managers has all that the plan needs. Throws
 * FILESET_MISSING if neither the managers nor this machine have a fileset. A fileset with `parts` is uploaded
 * incrementally: the managers assemble it from the `packed` (uploaded) files and a `deployed` fileset that they already
 * have.
 */
export async function sendFilesets(
  context: DeployContext<'commitFilesets' | 'uploadFileset'>,
  { stack, operations }: DeployPlan,
  filesets: readonly LocalFileset[],
  report: DeployReporter,
): Promise<void> {
  const { cluster, call } = context;
  const mounts = operations.flatMap((item) => (item.kind === 'service' ? getProjectMounts(item.spec) : []));
  const digests = [...new Set(mounts.flatMap(({ digest }) => digest || []))];
  if (digests.length === 0) return;
  const { missing } = await cluster.commitFilesets({ stack, digests, assembled_manifest: Buffer.alloc(0) }, call);
  const toUpload = missing.flatMap((digest) => filesets.find((item) => item.digest === digest) ?? []);
  // A data folder needs its fileset only before its first task, so a missing one is no error.
  const isLost = ({ digest, is_data }: ProjectMount): boolean =>
    !is_data && missing.includes(digest) && !toUpload.some((item) => item.digest === digest);
  if (mounts.some(isLost)) throw swarmError('FILESET_MISSING', { stack });
  for (const fileset of toUpload) {
    const { path = '', is_data } = mounts.find(({ digest }) => digest === fileset.digest) ?? {};
    if (!is_data) report({ type: 'sending-files', path });
    await uploadFileset(context, stack, fileset);
    const { parts, manifest } = fileset;
    if (!parts) continue;
    await cluster.commitFilesets(
      { stack, digests: [parts.packed, parts.deployed], assembled_manifest: Buffer.from(manifest) },
      call,
    );
  }
}

async function uploadFileset(
  { cluster, call, random }: DeployContext<'uploadFileset'>,
  stack: string,
  fileset: LocalFileset,
): Promise<void> {
  const common = { fileset: { stack, digest: fileset.parts?.packed ?? fileset.digest }, upload_id: generateId(random) };
  let [offset, chunks, length]: [number, Buffer[], number] = [0, [], 0];
  const flush = async (is_last: boolean): Promise<void> => {
    await cluster.uploadFileset({ ...common, offset, chunk: { data: Buffer.concat(chunks), is_last } }, call);
    [offset, chunks, length] = [offset + length, [], 0];
  };
  for await (const chunk of fileset.pack()) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= limits.fileset_chunk_bytes) await flush(false);
  }
  await flush(true);
}
