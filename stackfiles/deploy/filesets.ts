/**
 * Previews and uploads the project files of a plan. A fileset is one bind-mounted file or folder of the project,
 * identified by its digest. The managers store it, and nodes copy it for tasks or merge it into a volume.
 */
import { swarmError } from '../../lib/errors.js';
import { newId } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { withFolderVersions } from '../../model/project/mounts.js';
import type { FolderVersion } from '../../proto/gen/swarm/v1/FolderVersion.js';
import type { PreviewFilesetResponse } from '../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { ProjectMount } from '../../proto/gen/swarm/v1/ProjectMount.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { Operation, Plan } from '../plan/operations.js';
import { conflictWarnings, deletionWarnings, fileLine, hostLines } from '../plan/project-files.js';
import type { LocalFileset } from '../project-files/reader.js';
import type { ProjectFiles } from '../project-files/resolve.js';
import type { Context, Report } from './context.js';

const mountsOf = (spec: ServiceSpec | null | undefined): readonly ProjectMount[] =>
  spec?.task_template.container_spec.project_mounts ?? [];

/**
 * Adds to the plan which files change, and warns about changes that will not reach a volume. `folders`: for a rollback,
 * the folder versions of the target revision.
 */
export async function withFileChanges(
  { cluster, call }: Context<'previewFileset'>,
  plan: Plan,
  { filesets = [], onHosts = new Map(), warnings: ofProject = [] }: Partial<ProjectFiles> = {},
  folders: readonly FolderVersion[] = [],
): Promise<Plan> {
  const { stack } = plan;
  const asked = new Map<string, Promise<PreviewFilesetResponse>>();
  const previewOf = ({ digest, volume, is_data }: ProjectMount, before: ProjectMount | undefined) => {
    const { digest: deployed_digest = '', is_data: wasData = true } = before ?? {};
    if (digest === '' || (is_data && wasData) || (volume === '' && [digest, ''].includes(deployed_digest)))
      return undefined;
    const key = `${digest} ${deployed_digest} ${volume}`;
    const text = digest === deployed_digest ? '' : filesets.find((one) => one.digest === digest)?.manifest;
    const request = {
      fileset: { stack, digest },
      manifest: Buffer.from(text ?? ''),
      deployed_digest,
      volume,
      with_manifest: false,
    };
    const answer = asked.get(key) ?? cluster.previewFileset(request, call);
    asked.set(key, answer);
    return answer;
  };
  const specs = plan.operations.flatMap((one) => (one.kind === 'service' && one.spec) || []);
  const warnings = new Map<string, string[]>();
  const lost = new Set<string>();
  const described = async (operation: Operation): Promise<Operation> => {
    if (operation.kind !== 'service' || !operation.spec) return operation;
    const { spec, current } = operation;
    const lines = mountsOf(withFolderVersions(spec, folders)).map(async (mount) => {
      const before = mountsOf(current?.spec).find(({ path, volume }) => path === mount.path && volume === mount.volume);
      const preview = await previewOf(mount, before);
      if (preview && !warnings.has(mount.path))
        warnings.set(mount.path, [
          ...conflictWarnings(specs, mount, before, preview),
          ...deletionWarnings(stack, mount, preview),
        ]);
      if (preview?.is_deployed_lost && mount.volume !== '') lost.add(mount.volume);
      return fileLine(mount, before, preview);
    });
    const files = [...new Set(await Promise.all(lines)), ...hostLines(spec, current?.spec, onHosts)].filter(
      (line) => line !== undefined,
    );
    return files.length > 0 ? { ...operation, files } : operation;
  };
  const operations = await Promise.all(plan.operations.map(described));
  const added = [...ofProject, ...[...warnings.values()].flat().sort()];
  return {
    ...plan,
    operations,
    ...(lost.size > 0 && { lostFolders: [...lost] }),
    ...(added.length > 0 && { warnings: [...(plan.warnings ?? []), ...added] }),
  };
}

/**
 * Uploads the missing filesets, and resolves when a majority of the managers has all that the plan needs. Throws
 * FILESET_MISSING if neither the managers nor this machine have a fileset.
 */
export async function sendFilesets(
  context: Context<'commitFilesets' | 'uploadFileset'>,
  { stack, operations }: Plan,
  filesets: readonly LocalFileset[],
  report: Report,
): Promise<void> {
  const { cluster, call } = context;
  const mounts = operations.flatMap((one) => (one.kind === 'service' ? mountsOf(one.spec) : []));
  const digests = [...new Set(mounts.flatMap(({ digest }) => digest || []))];
  if (digests.length === 0) return;
  const { missing } = await cluster.commitFilesets({ stack, digests, assembled_manifest: Buffer.alloc(0) }, call);
  const sent = missing.flatMap((digest) => filesets.find((one) => one.digest === digest) ?? []);
  // A data folder, whose content tasks write, needs its fileset only before its first task.
  const isLost = ({ digest, is_data }: ProjectMount): boolean =>
    !is_data && missing.includes(digest) && !sent.some((one) => one.digest === digest);
  if (mounts.some(isLost)) throw swarmError('FILESET_MISSING', { stack });
  for (const fileset of sent) {
    const { path = '', is_data } = mounts.find(({ digest }) => digest === fileset.digest) ?? {};
    if (!is_data) report({ type: 'sending-files', path });
    await upload(context, stack, fileset);
    const { parts, manifest } = fileset;
    if (!parts) continue;
    await cluster.commitFilesets(
      { stack, digests: [parts.packed, parts.deployed], assembled_manifest: Buffer.from(manifest) },
      call,
    );
  }
}

async function upload(
  { cluster, call, random }: Context<'uploadFileset'>,
  stack: string,
  local: LocalFileset,
): Promise<void> {
  const common = { fileset: { stack, digest: local.parts?.packed ?? local.digest }, upload_id: newId(random) };
  let [offset, pieces, length]: [number, Buffer[], number] = [0, [], 0];
  const flush = async (is_last: boolean): Promise<void> => {
    await cluster.uploadFileset({ ...common, offset, chunk: { data: Buffer.concat(pieces), is_last } }, call);
    [offset, pieces, length] = [offset + length, [], 0];
  };
  for await (const piece of local.pack()) {
    pieces.push(piece);
    length += piece.length;
    if (length >= limits.fileset_chunk_bytes) await flush(false);
  }
  await flush(true);
}
