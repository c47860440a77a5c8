/** The client of a command, which calls a manager directly and in virtual time. */
import type { Io } from '../../../cli/app.js';
import { retryAfterScheduledBackup } from '../../../cli/backup-wait.js';
import type { ClusterClient } from '../../../cli/cluster-client.js';
import type { Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import type { LazyList } from '../../../lib/listing.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { whole } from '../../../manager/testing/roles.js';
import { buildClusterMethods, type AnyMethod, type ClusterCall } from '../../../model/cluster-api.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import { isUnclear } from '../users/ask.js';

/** A manager that was killed never answers. */
const PATIENCE: Millis = 20_000;

export interface ClientOrigin {
  /** Only the manager of this host is asked. Default: any. */
  host?: Host;
  /** Default: root on that host. */
  identity?: Pick<ClusterCall, 'caller' | 'author'>;
  /** Once this is true, the command gets no further. */
  isKilled?: () => boolean;
}

/** Calls `onUnclear` after a failure that leaves open what the managers do. */
export function clientOf(
  cluster: Cluster,
  around: Surroundings,
  onUnclear: () => void,
  { host, identity = { caller: { kind: 'local' } }, isKilled }: ClientOrigin = {},
): ClusterClient {
  const { clock, dice, onFatal } = around;
  const methods = buildClusterMethods(({ method }) => async (request, call, sink) => {
    if (isKilled?.()) return new Promise(() => undefined);
    const late = new AbortController();
    const unanswered = (): Error => swarmError('UNREACHABLE', { addr: 'the managers', detail: 'no answer' });
    const cancel = clock.after(PATIENCE, () => late.abort(unanswered()));
    try {
      const managers = cluster.managers.filter((each) => each.raftStatus.quorum && (!host || each === host.manager));
      if (managers.length === 0) throw unanswered();
      const { signal } = late;
      if (sink) call.signal.addEventListener('abort', () => late.abort(call.signal.reason));
      const send = dice.pick(managers).api[method] as AnyMethod;
      return await Promise.race([
        send(whole(method, request), { ...identity, signal }, sink).then(withArrays),
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(unanswered()))),
      ]);
    } catch (error) {
      if (sink && call.signal.aborted) return {};
      if (!(error instanceof SwarmError)) onFatal('a command', error);
      else if (isUnclear(error)) onUnclear();
      throw error;
    } finally {
      cancel();
    }
  });
  // Simulated tasks write no lines, and only logs are read as streams.
  return { ...methods, async *stream() {} } as unknown as ClusterClient;
}

/** Lets the client wait for scheduled backups, as that of a real command does, until the user presses Ctrl-C. */
export function withBackupWait(client: ClusterClient, io: Io, patience: Millis): ClusterClient {
  const [{ clock }, err] = [io, (text: string): void => io.err(text)];
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'the user has pressed Ctrl-C' });
  const methods = buildClusterMethods(
    ({ method }) =>
      (...call) =>
        runWithTimeout(clock, { ms: patience, createTimeoutError }, (signal) =>
          retryAfterScheduledBackup({ clock, err, signal }, () => (client[method] as AnyMethod)(...call)),
        ),
  );
  return { ...client, ...methods } as ClusterClient;
}

const isLazyList = (value: unknown): value is LazyList<unknown> =>
  value instanceof Object && !('length' in value) && (Symbol.iterator in value || Symbol.asyncIterator in value);

async function withArrays(answer: unknown): Promise<object> {
  const fields: Record<string, unknown> = { ...(answer as object) };
  for (const [name, value] of Object.entries(fields)) {
    if (!isLazyList(value)) continue;
    const items = [];
    for await (const item of value) items.push(item);
    fields[name] = items;
  }
  return fields;
}
