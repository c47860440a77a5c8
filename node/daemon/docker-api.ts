/** Serves the Docker API (api/) on this host, backed by its own manager or, for reads, by another node's manager. */
import type { HostApi } from '../../api/host.js';
import { DockerApi } from '../../api/server.js';
import { makeFolder } from '../../api/unix-socket.js';
import { messageOf } from '../../lib/errors.js';
import type { ClusterApi, ClusterReads } from '../../model/cluster-api.js';
import type { Faults } from '../../agent/faults.js';
import { clientNames } from '../address/interfaces.js';
import { listenerFault } from '../host-faults.js';
import type { Membership } from '../membership/membership.js';
import type { Part } from '../parts.js';
import type { ControlSocket } from './control-socket.js';
import type { DaemonOptions } from './options.js';

/** Creates the folders of the API's sockets. Tasks may mount them before the API is served. */
export function dockerSocketFolders({ dockerApi }: DaemonOptions): Part {
  return {
    start: async () => {
      for (const path of [dockerApi?.socket, dockerApi?.readOnlySocket]) if (path) await makeFolder(path);
    },
  };
}

export function dockerApiServer(
  options: DaemonOptions,
  membership: Membership,
  host: HostApi,
  control: ControlSocket,
  faults: Faults,
): Part {
  const { dockerApi, interfaces, version, clock, log } = options;
  if (!dockerApi) return {};
  const { engine, socket, readOnlySocket, at, names = [] } = dockerApi;
  let api: DockerApi | undefined;
  /** False as soon as the manager begins to close. */
  let hasManager = false;

  membership.watch({
    onMember: () => api?.readsChanged(),
    onManager: (manager) => {
      hasManager = manager !== undefined;
      api?.managerChanged();
      void manager?.voting().then(() => api?.readsChanged());
    },
    onRemoteReads: () => {
      if (!hasManager) api?.readsChanged();
    },
  });
  const cluster = (): ClusterApi => membership.manager().api;
  const reads = (): ClusterReads => {
    const { remote, manager } = membership.member ?? {};
    // A manager rejects calls while it joins or leaves the raft group.
    return remote?.api && !(hasManager && manager?.standing.voter) ? remote.api : cluster();
  };

  return {
    start: async () => {
      const guard = options.engine.unit?.guard;
      const serveControl = control.serve.bind(control);
      api = new DockerApi({ cluster, reads, host, serveControl, engine, guard, socket, version, clock, log });
      const onOutcome = (err: string): void => faults.noteError(listenerFault('--api'), err);
      if (at) api.listenNetwork(at, () => clientNames(names, host.status().advertise_addr, interfaces()), onOutcome);
      try {
        await api.listenLocally(readOnlySocket);
      } catch (error) {
        // Another daemon on this host may own the sockets. Two daemons that share a folder are supported.
        log.warn({ reason: messageOf(error) }, 'the Docker API is not served on its local sockets');
      }
    },
    stop: () => api?.close(),
  };
}
