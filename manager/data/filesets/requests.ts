/**
 * Serves the calls of `Control` with which a deploy uploads project files, and previews what they would change. Each
 * mounted file or folder of a project is uploaded as one "fileset", identified by its digest.
 */
import type { Clock } from '../../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { inTime } from '../../../lib/within.js';
import type { ProjectCalls } from '../../../model/project/calls.js';
import { changedPaths, manifestText, parentOf, parseManifest, type Manifest } from '../../../model/project/manifest.js';
import { isTerminal, isWanted } from '../../../model/task/state.js';
import type { RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import type { CommitFilesetsRequest } from '../../../proto/gen/swarm/v1/CommitFilesetsRequest.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { FindProjectVolumesRequest } from '../../../proto/gen/swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponse } from '../../../proto/gen/swarm/v1/FindProjectVolumesResponse.js';
import type { PreviewFilesetRequest } from '../../../proto/gen/swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponse } from '../../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { UploadFilesetRequest } from '../../../proto/gen/swarm/v1/UploadFilesetRequest.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { listNodeWrites } from '../../rules/directories/node-writes.js';
import { wantedVersions } from '../../rules/objects/folder-versions.js';
import { hasStarted, shownNode } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { canBeAsked } from '../volumes/survey.js';
import { keyOf } from './fileset-store.js';
import { NO_FILESET, type Filesets } from './filesets.js';
import { neededFilesets } from './needed.js';

export interface FilesetOptions {
  filesets: () => Filesets;
  store: { view: StoreView };
  callNode: CallNode;
  clock: Clock;
}

const NO_PREVIEW: PreviewFilesetResponse = {
  ...{ added: [], changed: [], removed: [], manifest: Buffer.alloc(0) },
  ...{ conflicts: [], deletions: [], unanswered_nodes: [], is_deployed_lost: false },
};

export class FilesetApi {
  readonly #options: FilesetOptions;

  constructor(options: FilesetOptions) {
    this.#options = options;
  }

  /** Returns the digests that this manager lacks, after making sure that a majority of the managers has the others. */
  async commit({ stack, digests, assembled_manifest: assembled }: CommitFilesetsRequest): Promise<string[]> {
    const filesets = this.#options.filesets();
    const all = digests.map((digest) => ({ stack, digest }));
    // A fileset that the store refers to was replicated to a majority, but this manager may not be part of it.
    const known = new Set(neededFilesets(this.#options.store.view).map(keyOf));
    await Promise.allSettled(all.filter((one) => known.has(keyOf(one))).map((one) => filesets.fetch(one)));
    const present = all.filter((one) => filesets.disk.has(one));
    const made = assembled.length > 0 ? [await filesets.disk.assemble(stack, assembled.toString(), digests)] : [];
    await filesets.replicate([...present.filter((one) => !known.has(keyOf(one))), ...made]);
    return digests.filter((digest) => !present.some((one) => one.digest === digest));
  }

  async upload({ fileset, upload_id, offset, chunk }: UploadFilesetRequest): Promise<void> {
    const filesets = this.#options.filesets();
    filesets.reconcileIn(limits.fileset_keep_ms);
    const [own, piece] = [fileset ?? NO_FILESET, chunk ?? { data: Buffer.alloc(0), is_last: true }];
    await filesets.disk.append(own, upload_id, offset, piece);
    if (piece.is_last) await filesets.replicate([own]);
  }

  async preview(request: PreviewFilesetRequest, signal: AbortSignal): Promise<PreviewFilesetResponse> {
    const fileset = request.fileset ?? NO_FILESET;
    const { manifest, volume } = request;
    const { view } = this.#options.store;
    const present = wantedVersions(view, fileset.stack).find((folder) => folder.volume === volume);
    const deployed = present?.digest ?? request.deployed_digest;
    const wanted = manifest.length > 0 ? parseManifest(manifest.toString()) : await this.#manifestOf(fileset);
    if (!wanted) return NO_PREVIEW;
    const before = deployed === fileset.digest ? undefined : await this.#manifestOf({ ...fileset, digest: deployed });
    const isLost = !before && ![fileset.digest, ''].includes(deployed);
    const isFirst = deployed === fileset.digest ? present?.is_first === true : !before || present?.is_data === true;
    return {
      ...NO_PREVIEW,
      is_deployed_lost: isLost,
      ...(before && differences(before, wanted)),
      ...(volume !== '' &&
        (await this.#previewMerge({ name: volume, manifest: manifestText(wanted), isFirst }, signal))),
      ...(request.with_manifest && { manifest: Buffer.from(manifestText(wanted)) }),
    };
  }
  /**
   * Asks the nodes with the volume's data about merge conflicts. The nodes of running tasks are asked too, since a
   * first write takes a while to reach the volume's record.
   */
  async #previewMerge(
    question: RequestOf<'project-merge-preview'>,
    signal: AbortSignal,
  ): Promise<Pick<PreviewFilesetResponse, 'conflicts' | 'deletions' | 'unanswered_nodes'>> {
    const { view } = this.#options.store;
    const homes = [...view.volumes.byName(question.name)].filter(({ has_data }) => has_data);
    const running = [...view.tasks.byVolume(question.name)].filter(
      (task) => isWanted(task) && hasStarted(task) && !isTerminal(task.status.state),
    );
    const asked = [...new Set([...homes, ...running].map(({ node_id }) => node_id))];
    const answers = await Promise.all(asked.map((id) => this.#ask(id, 'project-merge-preview', question, signal)));
    const conflicts = answers.flatMap((answer) => answer?.conflicts ?? []);
    return {
      conflicts: [...new Map(conflicts.map((conflict) => [conflict.path, conflict])).values()],
      deletions: [...new Set(answers.flatMap((answer) => answer?.deletions ?? []))],
      unanswered_nodes: asked.filter((_, at) => !answers[at]).map((id) => shownNode(view, id)),
    };
  }

  /**
   * Asks the node with each volume's data. If a volume has no record, asks all nodes, since any may have a volume that
   * a user has filled.
   */
  async findVolumes(
    { stack, names }: FindProjectVolumesRequest,
    signal: AbortSignal,
  ): Promise<FindProjectVolumesResponse> {
    const { view } = this.#options.store;
    const homesOf = (name: string): string[] =>
      [...view.volumes.byName(name)].flatMap(({ has_data, node_id }) => (has_data ? node_id : []));
    const asked = names.every((name) => homesOf(name).length > 0)
      ? names.flatMap(homesOf)
      : [...view.nodes.values()].map(({ id }) => id);
    const answers = new Map(
      await Promise.all(
        [...new Set(asked)].map(async (id) => [id, await this.#ask(id, 'project-volumes', { names }, signal)] as const),
      ),
    );
    const volumes = names.flatMap((name) => {
      const homes = homesOf(name);
      const found = (homes.length > 0 ? homes : [...answers.keys()]).flatMap((id) => {
        const unknown = homes.length > 0 ? [{ name, has_data: true, is_seeded: false }] : [];
        return answers.get(id)?.volumes.filter((one) => one.name === name) ?? unknown;
      });
      const withData = found.filter(({ has_data }) => has_data);
      const deciding = withData.length > 0 ? withData : found;
      if (deciding.length === 0) return [];
      return { name, has_data: withData.length > 0, is_seeded: deciding.every(({ is_seeded }) => is_seeded) };
    });
    const written = listNodeWrites(view, 'byStack', [stack]).filter(({ is_project_folder }) => is_project_folder);
    return {
      volumes,
      wanted: wantedVersions(view, stack),
      written_volumes: [...new Set(written.map(({ volume }) => volume))],
    };
  }

  /** Returns undefined if no reachable manager has the fileset. */
  async #manifestOf(fileset: FilesetRef): Promise<Manifest | undefined> {
    if (fileset.digest === '') return undefined;
    const filesets = this.#options.filesets();
    try {
      await filesets.fetch(fileset);
      return await filesets.disk.manifest(fileset);
    } catch (error) {
      if (hasCode(error, 'FILESET_MISSING') || hasCode(error, 'FILESET_UNREACHABLE')) return undefined;
      throw error;
    }
  }

  /** Returns undefined if the node does not answer in time. */
  async #ask<Name extends keyof ProjectCalls>(
    nodeId: string,
    name: Name,
    request: RequestOf<Name>,
    callers: AbortSignal,
  ): Promise<ResultOf<Name> | undefined> {
    const { store, callNode, clock } = this.#options;
    const node = store.view.nodes.get(nodeId);
    if (!node || !canBeAsked(node)) return undefined;
    const late = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    try {
      return await inTime(clock, { ms: limits.volume_survey_ms, late, signal: callers }, (signal) =>
        callNode(nodeId, name, request, { signal }),
      );
    } catch (error) {
      if (error instanceof SwarmError && !callers.aborted) return undefined;
      throw error;
    }
  }
}

function differences(before: Manifest, after: Manifest): Pick<PreviewFilesetResponse, 'added' | 'changed' | 'removed'> {
  const paths = changedPaths(before, after);
  // A folder that is added or removed together with its files is not listed itself.
  const parents = new Set(paths.map(parentOf));
  const shown = paths.filter((path) => !parents.has(path) || (before.has(path) && after.has(path)));
  return {
    added: shown.filter((path) => !before.has(path)),
    changed: shown.filter((path) => before.has(path) && after.has(path)),
    removed: shown.filter((path) => !after.has(path)),
  };
}
