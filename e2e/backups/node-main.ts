import { existsSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { BackupService } from '../../agent/backups/backups.js';
import { TaskFolder } from '../../agent/dependencies/folder.js';
import { DockerEngine } from '../../agent/engine/docker.js';
import { FreezeService } from '../../agent/freeze/service.js';
import { findHolderFolder } from '../../agent/holder/folder.js';
import { HolderService } from '../../agent/holder/service.js';
import { MemoryGate } from '../../agent/memory-gate.js';
import { NodeCallServer } from '../../agent/server/calls.js';
import { StagingVolumeManager } from '../../agent/volumes/staging.js';
import { VolumeGuard } from '../../agent/volumes/volume-guard.js';
import { EngineClient } from '../../engine/client.js';
import { SystemClock } from '../../lib/clock.js';
import { createLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { keepText } from '../../model/variables/redact.js';
import { CALLS_PATH } from '../../model/volume/calls/calls.js';
import { SOCKET, TASKS } from './node.js';

/* The program behind node.ts, in a lab host. Arguments: the node's id, and by how many ms its clock is ahead. */

const [nodeId = '', ahead = '0'] = process.argv.slice(2);
const clock = new (class extends SystemClock {
  override now = () => super.now() + Number(ahead);
})();
const addr = 'unix:///run/docker.sock';
const basics = { clock, random: new SystemRandom(), log: createLog('info') };
const client = new EngineClient(addr);
const volumeGuard = new VolumeGuard(client, basics);
const staging = new StagingVolumeManager(volumeGuard, basics);
const findReadyCheck = () => undefined;
const holder: HolderService = new HolderService({
  findFolder: async () => findHolderFolder((await engine.info()).rootDir, '/var/lib/swarm'),
  listPrivateCopies: () => freezes.listCopies(),
  onEviction: () => undefined,
  ...basics,
});
const freezes = new FreezeService({ ...basics, volumeGuard, findReadyCheck, holder });
const engine = new DockerEngine({ addr, clock });
const backups = new BackupService({
  ...basics,
  ...{ nodeId, client, volumeGuard, staging, freezes, findReadyCheck, allowed: [] },
  engine,
  puller: engine,
  projectMounts: undefined,
  memoryGate: new MemoryGate(clock),
  linkToHolder: ({ id }, stream) => holder.serve(id, stream),
  socketsFolder: '/run/swarm/run-restic',
  taskFiles: new TaskFolder({ path: '/run/swarm/tasks' }),
  findRedactor: () => keepText,
  isTaskContainer: (id) => existsSync(`${TASKS}/${id}`),
});
await freezes.thawLeftovers();
await backups.removeLeftovers();

const calls = new NodeCallServer({ ...backups.calls, ...staging.calls, ...freezes.calls, ...holder.calls }, basics);
rmSync(SOCKET, { force: true });
createServer({ requestTimeout: 0 }, (request, response) => {
  const name = request.url?.slice(CALLS_PATH.length) ?? '';
  if (calls.has(name)) void calls.serve(name, request, response);
}).listen(SOCKET);
