/**
 * Serves the API calls with which a deploy uploads the local files that a stack mounts (its project files), and
 * previews what they would change. Each mounted file or folder of a project is uploaded as one "fileset", identified by
 * its digest, and described by a manifest (its list of files). A writable folder lives in a volume: the uploaded files
 * first fill ("seed") it, and later deploys merge their changes into it.
 */
import type { Clock } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { ProjectCalls } from '../../../model/project/calls.js';
import {
  listChangedPaths,
  serializeManifest,
  getParentPath,
  parseManifest,
  type FilesetManifest,
} from '../../../model/project/manifest.js';
import { listUses } from '../../../model/dataset/use.js';
import { hasStarted, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import type { NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { CommitFilesetsRequest } from '../../../proto/gen/swarm/v1/CommitFilesetsRequest.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { FindProjectVolumesRequest } from '../../../proto/gen/swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponse } from '../../../proto/gen/swarm/v1/FindProjectVolumesResponse.js';
import type { PreviewFilesetRequest } from '../../../proto/gen/swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponse } from '../../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { UploadFilesetRequest } from '../../../proto/gen/swarm/v1/UploadFilesetRequest.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { listDesiredFolderVersions } from '../../rules/objects/folder-versions.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { canBeSurveyed } from '../volumes/survey.js';
import { getFilesetKey } from './fileset-store.js';
import { NO_FILESET, type FilesetReplicator } from './fileset-replicator.js';
import { findManifest } from './mounted-files.js';
import { listNeededFilesets } from './needed.js';

export interface FilesetApiOptions {
  filesets: () => FilesetReplicator;
  store: { view: StoreView };
  callNode: CallNode;
  clock: Clock;
}

/**
 * An empty response. `is_deployed_lost` is true if no reachable manager has the deployed fileset, so that nothing can
 * be compared.
 */
const NO_PREVIEW: PreviewFilesetResponse = {
  ...{ added: [], changed: [], removed: [], manifest: Buffer.alloc(0) },
  ...{ conflicts: [], deletions: [], unanswered_nodes: [], is_deployed_lost: false },
};

export class FilesetApi {
  readonly #options: FilesetApiOptions;

  constructor(options: FilesetApiOptions) {
    this.#options = options;
  }

  /**
   * Returns the digests of the filesets that this manager lacks, after making sure that a majority of the managers has
   * the remaining ones. With `assembled_manifest`, it also builds a new fileset from files of the filesets in
   * `digests`.
   */
  async commit({ stack, digests, assembled_manifest: assembled }: CommitFilesetsRequest): Promise<string[]> {
    const filesets = this.#options.filesets();
    const all = digests.map((digest) => ({ stack, digest }));
    // First fetch the filesets that the cluster store refers to. They were replicated to a majority of the managers,
    // but this manager may not be among them.
    const referenced = new Set(listNeededFilesets(this.#options.store.view).map(getFilesetKey));
    await Promise.allSettled(all.filter((one) => referenced.has(getFilesetKey(one))).map((one) => filesets.fetch(one)));
    const stored = all.filter((one) => filesets.disk.has(one));
    const assembledFilesets =
      assembled.length > 0 ? [await filesets.disk.assemble(stack, assembled.toString(), digests)] : [];
    await filesets.replicate([...stored.filter((one) => !referenced.has(getFilesetKey(one))), ...assembledFilesets]);
    return digests.filter((digest) => !stored.some((one) => one.digest === digest));
  }

  async upload({ fileset, upload_id, offset, chunk }: UploadFilesetRequest): Promise<void> {
    const filesets = this.#options.filesets();
    filesets.scheduleReconcile(limits.fileset_keep_ms);
    const [target, nextChunk] = [fileset ?? NO_FILESET, chunk ?? { data: Buffer.alloc(0), is_last: true }];
    await filesets.disk.append(target, upload_id, offset, nextChunk);
    if (nextChunk.is_last) await filesets.replicate([target]);
  }

  /**
   * Returns how a fileset differs from the deployed one. For a writable folder (`volume` is not ""), also returns the
   * conflicts and deletions that a merge into the volume would cause.
   */
  async preview(request: PreviewFilesetRequest, signal: AbortSignal): Promise<PreviewFilesetResponse> {
    const fileset = request.fileset ?? NO_FILESET;
    const { manifest, volume } = request;
    const { view } = this.#options.store;
    const desiredFolder = listDesiredFolderVersions(view, fileset.stack).find((folder) => folder.volume === volume);
    /** "" if no fileset is deployed yet. */
    const deployedDigest = desiredFolder?.digest ?? request.deployed_digest;
    const newManifest = manifest.length > 0 ? parseManifest(manifest.toString()) : await this.#findManifest(fileset);
    if (!newManifest) return NO_PREVIEW;
    const oldManifest =
      deployedDigest === fileset.digest ? undefined : await this.#findManifest({ ...fileset, digest: deployedDigest });
    const isDeployedFilesetLost = !oldManifest && ![fileset.digest, ''].includes(deployedDigest);
    /**
     * Whether there is no earlier version of the files to merge from: none is stored, or the folder began without
     * project files (`is_data`).
     */
    const isFirstMerge =
      deployedDigest === fileset.digest
        ? desiredFolder?.is_first === true
        : !oldManifest || desiredFolder?.is_data === true;
    return {
      ...NO_PREVIEW,
      is_deployed_lost: isDeployedFilesetLost,
      ...(oldManifest && diffManifests(oldManifest, newManifest)),
      ...(volume !== '' &&
        (await this.#previewMerge(
          { name: volume, manifest: serializeManifest(newManifest), isFirst: isFirstMerge },
          signal,
        ))),
      ...(request.with_manifest && { manifest: Buffer.from(serializeManifest(newManifest)) }),
    };
  }
  /**
   * Asks the nodes with the volume's data about merge conflicts. The nodes of running tasks are asked too, since it
   * takes a while until the cluster store records that a task has written to the volume.
   */
  async #previewMerge(
    request: NodeCallRequest<'project-merge-preview'>,
    signal: AbortSignal,
  ): Promise<Pick<PreviewFilesetResponse, 'conflicts' | 'deletions' | 'unanswered_nodes'>> {
    const { view } = this.#options.store;
    const volumesWithData = [...view.volumes.byName(request.name)].filter(({ has_data }) => has_data);
    const running = [...view.tasks.byVolume(request.name)].filter(
      (task) => isDesiredToRun(task) && hasStarted(task) && !isTerminal(task.status.state),
    );
    const nodeIds = [...new Set([...volumesWithData, ...running].map(({ node_id }) => node_id))];
    const answers = await Promise.all(
      nodeIds.map((id) => this.#queryNode(id, 'project-merge-preview', request, signal)),
    );
    const conflicts = answers.flatMap((answer) => answer?.conflicts ?? []);
    return {
      conflicts: [...new Map(conflicts.map((conflict) => [conflict.path, conflict])).values()],
      deletions: [...new Set(answers.flatMap((answer) => answer?.deletions ?? []))],
      unanswered_nodes: nodeIds.filter((_, index) => !answers[index]).map((id) => formatNodeName(view, id)),
    };
  }

  /**
   * Returns whether each of these volumes has data, and whether it was seeded. Asks the node with each volume's data.
   * If the cluster store knows no such node, asks all nodes, since any may have a volume that a user has filled.
   */
  async findVolumes(
    { stack, names }: FindProjectVolumesRequest,
    signal: AbortSignal,
  ): Promise<FindProjectVolumesResponse> {
    const { view } = this.#options.store;
    const listDataNodeIds = (name: string): string[] =>
      [...view.volumes.byName(name)].flatMap(({ has_data, node_id }) => (has_data ? node_id : []));
    const nodeIds = names.every((name) => listDataNodeIds(name).length > 0)
      ? names.flatMap(listDataNodeIds)
      : [...view.nodes.values()].map(({ id }) => id);
    const answers = new Map(
      await Promise.all(
        [...new Set(nodeIds)].map(
          async (id) => [id, await this.#queryNode(id, 'project-volumes', { names }, signal)] as const,
        ),
      ),
    );
    const volumes = names.flatMap((name) => {
      const dataNodeIds = listDataNodeIds(name);
      const reports = (dataNodeIds.length > 0 ? dataNodeIds : [...answers.keys()]).flatMap((id) => {
        const assumedIfNoAnswer = dataNodeIds.length > 0 ? [{ name, has_data: true, is_seeded: false }] : [];
        return answers.get(id)?.volumes.filter((one) => one.name === name) ?? assumedIfNoAnswer;
      });
      const withData = reports.filter(({ has_data }) => has_data);
      const decidingReports = withData.length > 0 ? withData : reports;
      if (decidingReports.length === 0) return [];
      return { name, has_data: withData.length > 0, is_seeded: decidingReports.every(({ is_seeded }) => is_seeded) };
    });
    const written = listUses(view.datasets.byStack(stack)).filter(
      (use) => use.stack === stack && use.is_project_folder && use.start_epoch > 0,
    );
    return {
      volumes,
      wanted: listDesiredFolderVersions(view, stack),
      written_volumes: [...new Set(written.map(({ volume }) => volume))],
    };
  }

  async #findManifest(fileset: FilesetRef): Promise<FilesetManifest | undefined> {
    return fileset.digest === '' ? undefined : findManifest(this.#options.filesets(), fileset);
  }

  /** Returns undefined if the node is not ready, fails, or does not answer in time. */
  async #queryNode<Name extends keyof ProjectCalls>(
    nodeId: string,
    name: Name,
    request: NodeCallRequest<Name>,
    callerSignal: AbortSignal,
  ): Promise<NodeCallResult<Name> | undefined> {
    const { store, callNode, clock } = this.#options;
    const node = store.view.nodes.get(nodeId);
    if (!node || !canBeSurveyed(node)) return undefined;
    const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    try {
      return await runWithTimeout(
        clock,
        { ms: limits.volume_survey_ms, createTimeoutError, signal: callerSignal },
        (signal) => callNode(nodeId, name, request, { signal }),
      );
    } catch (error) {
      if (error instanceof SwarmError && !callerSignal.aborted) return undefined;
      throw error;
    }
  }
}

function diffManifests(
  oldManifest: FilesetManifest,
  newManifest: FilesetManifest,
): Pick<PreviewFilesetResponse, 'added' | 'changed' | 'removed'> {
  const paths = listChangedPaths(oldManifest, newManifest);
  // A folder that is added or removed together with its files is not listed itself.
  const parents = new Set(paths.map(getParentPath));
  const shown = paths.filter((path) => !parents.has(path) || (oldManifest.has(path) && newManifest.has(path)));
  return {
    added: shown.filter((path) => !oldManifest.has(path)),
    changed: shown.filter((path) => oldManifest.has(path) && newManifest.has(path)),
    removed: shown.filter((path) => !newManifest.has(path)),
  };
}
