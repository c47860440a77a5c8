/** Builds what the API and the leader's loops share for work on nodes: remote calls, images and uploaded files. */
import { createNodeCaller, type CallNode } from './access/tunnels/node-calls.js';
import { TransferPacer } from './access/tunnels/pacer.js';
import { withRepositoryRelay } from './access/tunnels/relay.js';
import type { AgentServices } from './agent-services.js';
import { withBuiltInTarget } from './data/backups/built-in/calls.js';
import { withPasswordGuard } from './data/backups/password-guard.js';
import { withoutRawErrors } from './data/backups/target-errors.js';
import { FilesetReplicator } from './data/filesets/fileset-replicator.js';
import type { ManagerFoundation } from './foundation.js';
import type { ManagerOptions } from './options.js';
import { ImageComponents } from './services/images/image-components.js';
import { createPullEngines, type PullEngines } from './services/pulls/engines.js';
import { withResticImage } from './services/pulls/restic-image.js';
import { ImageSources } from './services/pulls/sources.js';

export interface NodeClients {
  callNode: CallNode;
  images: ImageComponents;
  /** Pulls images on nodes, and copies them from other nodes if the registry fails. */
  pulls: { engines: PullEngines; sources: ImageSources };
  filesets: FilesetReplicator;
}

export function createNodeClients(
  options: ManagerOptions,
  { store, barrier }: ManagerFoundation,
  { dial, tunnels, auditEvents }: AgentServices,
): NodeClients {
  const { transport: dialer, disk, registry, clock, random, log, onFatal } = options;
  const { nodeId } = dialer.identity.current;
  const pacer = new TransferPacer(clock);
  const callNode =
    options.callNode ??
    withRepositoryRelay(
      { tunnels, pacer, view: store.view, random },
      createNodeCaller({ dial, view: store.view, clock, pacer }),
    );
  const images = new ImageComponents({
    ...{ dial, callNode, pacer },
    ...{ disk, registry, store, nodeId, clock, random, log, onFatal },
  });
  const engines = createPullEngines(images.cache.layerSupply, (load) => auditEvents.recordImageLoad(load));
  const sources = new ImageSources({ store, clock, log, engines, callNode });
  // A simulation passes its own `callNode`, and has no connections through which restic's image could be inspected.
  const callWithImage = options.callNode ?? withResticImage(sources, callNode);
  return {
    callNode: withPasswordGuard(
      store,
      withBuiltInTarget(store, withoutRawErrors({ store, clock, log }, callWithImage)),
    ),
    images,
    pulls: { engines, sources },
    filesets: new FilesetReplicator({ folder: disk.filesetsFolder, store, dialer, barrier, clock, log }),
  };
}
