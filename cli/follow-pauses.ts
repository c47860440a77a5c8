/** Makes every command say that it has paused the deploys of a stack that follows a branch. */
import type { ClusterMethod } from '../model/cluster-api.js';
import { watchForPauses } from '../model/follow/pause.js';
import { createWarning, type Warning } from '../model/warnings/warning.js';
import type { StackFollow } from '../proto/types.js';

/** Those in which manager/services/follows/guard.ts may find a change by hand. A deploy's plan already tells of it. */
const PAUSING_METHODS = [
  'createService',
  'updateService',
  'removeService',
  'setStopped',
  'restoreStack',
  'restoreVolume',
] as const satisfies readonly ClusterMethod[];

interface PausingClient extends Record<(typeof PAUSING_METHODS)[number], unknown> {
  listStackFollows(request: { stack: string }, options: { notice: string }): Promise<{ follows: StackFollow[] }>;
}

export interface PauseWatch {
  /** For the end of the command. */
  listPauseWarnings(): Promise<Warning[]>;
}

export function withPauseWatch<Client extends PausingClient>(client: Client): Client & PauseWatch {
  const watch: { listNewPauses?: () => Promise<string[]>; hasChanged?: boolean } = {};
  const fetchFollows = async () => (await client.listStackFollows({ stack: '' }, { notice: '' })).follows;
  const methods = PAUSING_METHODS.map((method) => {
    const send = client[method] as (...args: unknown[]) => Promise<unknown>;
    const sendWatched = async (...args: unknown[]): Promise<unknown> => {
      // The change need not wait for the list: it is sent later, and takes longer.
      watch.listNewPauses ??= watchForPauses(fetchFollows);
      const response = await send(...args);
      watch.hasChanged = true;
      return response;
    };
    return [method, sendWatched] as const;
  });
  return {
    ...client,
    ...Object.fromEntries(methods),
    listPauseWarnings: async () =>
      ((watch.hasChanged && (await watch.listNewPauses?.())) || []).map((text) =>
        createWarning('command_paused_following', text),
      ),
  };
}
