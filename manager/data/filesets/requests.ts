/** The calls of `Control` with which a deploy sends project files, and asks what they would change. */
import type { Clock } from '../../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { inTime } from '../../../lib/within.js';
import type { ProjectCalls } from '../../../model/project/calls.js';
import { changedPaths, manifestText, parentOf, parseManifest, type Manifest } from '../../../model/project/manifest.js';
import type { RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import type { CommitFilesetsRequest } from '../../../proto/gen/swarm/v1/CommitFilesetsRequest.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { FindProjectVolumesRequest } from '../../../proto/gen/swarm/v1/FindProjectVolumesRequest.js';
import type { PreviewFilesetRequest } from '../../../proto/gen/swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponse } from '../../../proto/gen/swarm/v1/PreviewFilesetResponse.js';
import type { ProjectVolume } from '../../../proto/gen/swarm/v1/ProjectVolume.js';
import type { UploadFilesetRequest } from '../../../proto/gen/swarm/v1/UploadFilesetRequest.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { shownNode } from '../../rules/volumes/find.js';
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

export class FilesetApi {
  readonly #options: FilesetOptions;

  constructor(options: FilesetOptions) {
    this.#options = options;
  }

  /** Returns the digests that this manager lacks. A majority has the others. */
  async commit({ stack, digests }: CommitFilesetsRequest): Promise<string[]> {
    const filesets = this.#options.filesets();
    const all = digests.map((digest) => ({ stack, digest }));
    // What the store refers to has had its majority, but this manager may not belong to that.
    const known = new Set(neededFilesets(this.#options.store.view).map(keyOf));
    await Promise.allSettled(all.filter((one) => known.has(keyOf(one))).map((one) => filesets.fetch(one)));
    const present = all.filter((one) => filesets.disk.has(one));
    await filesets.replicate(present.filter((one) => !known.has(keyOf(one))));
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
    const { deployed_digest: deployed, manifest, volume } = request;
    const homes = [...this.#options.store.view.volumes.byName(volume)].filter(({ has_data }) => has_data);
    const answer: PreviewFilesetResponse = { added: [], changed: [], removed: [], conflicts: [], unanswered_nodes: [] };
    const wanted = manifest.length > 0 ? parseManifest(manifest.toString()) : await this.#manifestOf(fileset);
    if (!wanted) return answer;
    const before = deployed === fileset.digest ? undefined : await this.#manifestOf({ ...fileset, digest: deployed });
    const question = { name: volume, manifest: homes.length > 0 ? manifestText(wanted) : '' };
    const ask = async ({ node_id: nodeId }: { node_id: string }): Promise<void> => {
      const result = await this.#ask(nodeId, 'project-merge-preview', question, signal);
      if (!result) answer.unanswered_nodes.push(shownNode(this.#options.store.view, nodeId));
      const known = new Set(answer.conflicts.map(({ path }) => path));
      answer.conflicts.push(...(result?.conflicts ?? []).filter(({ path }) => !known.has(path)));
    };
    await Promise.all(homes.map(ask));
    return { ...answer, ...(before && differences(before, wanted)) };
  }

  /** Asks the node with the true copy. Without a record, any node may have a volume that a user has filled. */
  async findVolumes({ names }: FindProjectVolumesRequest, signal: AbortSignal): Promise<ProjectVolume[]> {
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
    return names.flatMap((name) => {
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
  }

  /** Returns undefined if no manager that answers has it. */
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
  // A folder that comes or goes with its files says nothing new.
  const parents = new Set(paths.map(parentOf));
  const shown = paths.filter((path) => !parents.has(path) || (before.has(path) && after.has(path)));
  return {
    added: shown.filter((path) => !before.has(path)),
    changed: shown.filter((path) => before.has(path) && after.has(path)),
    removed: shown.filter((path) => !after.has(path)),
  };
}
