/** The context that each call handler of the web UI gets. */
import { LogMasker } from '../../model/access/log-masker.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import type { GrantHolder } from '../../proto/rpc/caller.js';
import type { WebUiBackend } from './backend.js';
import type { ClusterMirror } from './mirror.js';
import type { ClusterSummaryPublisher } from './picture/publisher.js';

export interface WebUiCallContext extends WebUiBackend {
  /** The signed-in user. */
  user: GrantHolder;
  /**
   * The options for calls to the manager. Its signal is aborted when the browser tab cancels the call or disconnects.
   */
  call: ClusterCall;
  /** The server's cached copy of the cluster state, which all tabs share. */
  mirror: ClusterMirror;
  /** Publishes the cluster summary that every tab keeps. */
  summaryPublisher: ClusterSummaryPublisher;
}

/** Returns a context whose signal is never aborted, for work that must not be left half done when a tab disconnects. */
export const withoutCancellation = (context: WebUiCallContext): WebUiCallContext => ({
  ...context,
  call: { ...context.call, signal: new AbortController().signal },
});

/** Returns call options that identify the signed-in user as the caller, so that the manager checks the request. */
export const createUserCall = ({ call, user }: WebUiCallContext): ClusterCall => ({
  ...call,
  caller: { kind: 'user', holder: user },
});

/** The server reads logs with full rights, and shows a service's values only to an admin. */
export const createLogMasker = ({ mirror, user }: Pick<WebUiCallContext, 'mirror' | 'user'>): LogMasker =>
  new LogMasker({
    findTask: (id) => mirror.state.tasks.get(id),
    findService: (name) => mirror.state.services.values().find(({ spec }) => spec.name === name),
    maySeeValues: () => user.role === 'admin',
  });
