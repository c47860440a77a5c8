/**
 * Keeps a backup target's address out of all messages. restic, ssh and the engine quote hosts, buckets and paths in
 * their errors, which only the role `admin` may see. So where a node's response arrives, each such error is replaced by
 * our own words for its code. The raw error goes only to this manager's log, and to the timeline's fact `raw_error`,
 * which `hideEntryValues` withholds. The built-in target has no address to hide.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError, type ErrorCode } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { RAW_ERRORS_LEVEL } from '../../../model/features/levels.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import type { NodeCallName, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { formatRepositoryFolder, INDEX_FOLDER } from '../../../model/volume/repository.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { writeNotes } from '../../store/origin.js';
import type { Store } from '../../store/types.js';
import { findRequestTarget } from './password-guard.js';

/** What a call has worked with, by the names that every role may see. */
interface CallPlace {
  target: string;
  /** The repository's folder below the target's address. */
  folder: string;
  node: string;
}
type Wording = Partial<Record<ErrorCode, (place: CallPlace) => string>>;

/** The errors that name the address, and say no more than their code does. */
const PLAIN_ERRORS: Wording = {
  TARGET_FOLDER_MISSING: ({ target, node }) =>
    `${node} lacks the folder of the backup target ${target}. Create or mount it on each node that has volumes with backups`,
  REPOSITORY_MISSING: ({ target, folder }) =>
    `the backup target ${target} has no repository ${folder}. Check its address, and that its disk is mounted`,
  REPOSITORY_PASSWORD: ({ target }) =>
    `wrong password for the backup target ${target}. Give it the password with which it was created`,
};

/** The errors that quote another program. */
const QUOTING_ERRORS: Wording = {
  TARGET_UNREACHABLE: ({ target, node }) => `cannot reach the backup target ${target} from ${node}`,
  TARGET_SILENT: ({ target }) => `the backup target ${target} does not answer. Check the server and the network to it`,
  TARGET_DENIED: ({ target }) => `the backup target ${target} refuses access. Check the keys and their rights`,
  TARGET_UNTRUSTED: ({ target }) =>
    `cannot verify the server of the backup target ${target}. If you trust it, give the target its host key or certificate`,
  TARGET_FULL: ({ target }) => `the backup target ${target} is full. Make room there, or keep fewer backups`,
  TARGET_NOT_STORING: ({ target }) => `the backup target ${target} does not accept writes. Check whether it is full`,
  REPOSITORY_LOCKED: ({ target, folder }) => `the repository ${folder} of the backup target ${target} is locked`,
  BACKUP_UNREADABLE: () => 'restic could not read all files, so the backup will not be used',
  RESTIC_FAILED: ({ target }) => `restic has failed with the backup target ${target}`,
  RESTIC_UNUSABLE: ({ node }) =>
    `cannot run restic on ${node}. Its image needs restic 0.18 or newer, sh, tar and pidof`,
  ENGINE_REFUSED: ({ node }) => `the engine of ${node} has refused a request`,
  INTERNAL: ({ node }) => `internal error on ${node}`,
};

export const hasOwnWords = (code: ErrorCode): boolean => code in PLAIN_ERRORS || code in QUOTING_ERRORS;

interface Options {
  store: Store;
  clock: Clock;
  log: Log;
}

/** Leaves `target-check` alone: only an admin can request it, and its result is not stored. */
export function withoutRawErrors(options: Options, callNode: CallNode): CallNode {
  const recorder = new RawErrorRecorder(options);
  return async (nodeId, name, request, callOptions) => {
    const target = findRequestTarget(request)?.name;
    if (target === undefined || target === BUILT_IN_TARGET || name === 'target-check')
      return callNode(nodeId, name, request, callOptions);
    const folder = 'repository' in request ? formatRepositoryFolder(request.repository) : INDEX_FOLDER;
    const place = { target, folder, node: formatNodeName(options.store.view, nodeId) };
    try {
      const result = await callNode(nodeId, name, request, callOptions);
      return { ...result, ...(await rewordFindings(recorder, place, name, result)) };
    } catch (error) {
      throw error instanceof SwarmError ? await rewordError(recorder, place, error) : error;
    }
  };
}

async function rewordError(recorder: RawErrorRecorder, place: CallPlace, error: SwarmError): Promise<SwarmError> {
  const { code, message } = error;
  const [plain, quoting] = [PLAIN_ERRORS[code], QUOTING_ERRORS[code]];
  if (plain) return new SwarmError(code, plain(place));
  return quoting ? new SwarmError(code, await recorder.replace(place, code, message, quoting(place))) : error;
}

/** Two calls report what restic has said although they succeed. */
type Findings = Partial<NodeCallResult<'backup-check'> & NodeCallResult<'backup-confirm'>>;

async function rewordFindings(
  recorder: RawErrorRecorder,
  place: CallPlace,
  name: NodeCallName,
  result: object,
): Promise<Findings> {
  const { damage = '', warnings = [] }: Findings = result;
  const replace = (raw: string, words: string): Promise<string> => recorder.replace(place, 'RESTIC_FAILED', raw, words);
  if (damage !== '') return { damage: await replace(damage, 'restic has found errors in it') };
  if (name !== 'backup-confirm' || warnings.length === 0) return {};
  return { warnings: [await replace(warnings.join('; '), 'old backups were not removed')] };
}

class RawErrorRecorder {
  readonly #options: Options;
  /** When each failure was last added to the timeline. */
  readonly #notedAt = new Map<string, Millis>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Records the raw error, and returns `words` with the place where an admin finds it. */
  async replace({ target, folder, node }: CallPlace, code: ErrorCode, raw: string, words: string): Promise<string> {
    const { store, log } = this.#options;
    log.warn({ target, folder, node, code, reason: raw }, 'a request to a backup target has failed');
    if (getClusterLevel(store.view) < RAW_ERRORS_LEVEL) return `${words}. The managers' logs have the details`;
    if (this.#isNew(`${target} ${folder} ${words}`)) {
      const subject = { kind: 'backup_target', id: store.view.backupTargets.byName(target)?.id ?? '', name: target };
      const facts = { code, raw_error: truncateToBytes(raw, limits.timeline_text_bytes_max) };
      await writeNotes(store, { type: 'backup_target.failed', subject, node, facts }).catch((error: unknown) =>
        log.warn({ target, reason: getErrorMessage(error) }, 'cannot add the failure to the timeline'),
      );
    }
    return `${words}. For details, an admin can run "swarm timeline ${target}"`;
  }

  #isNew(failure: string): boolean {
    const now = this.#options.clock.monotonic();
    for (const [key, time] of this.#notedAt) if (now - time >= limits.target_error_repeat_ms) this.#notedAt.delete(key);
    if (this.#notedAt.has(failure)) return false;
    this.#notedAt.set(failure, now);
    return true;
  }
}
