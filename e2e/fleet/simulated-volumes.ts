/** The volumes of a simulated node. Each task writes to its own at once. It has no files, and so makes no backups. */
import { createServer } from 'node:http';
import type { Duplex } from 'node:stream';
import { NodeCallServer } from '../../agent/server/calls.js';
import { parseRequestTarget } from '../../engine/http/target.js';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import { recognizeContainerServer } from '../../model/directories/servers.js';
import { buildWriteRecord, listWritableMounts } from '../../model/directories/write-records.js';
import { CALLS_PATH } from '../../model/volume/calls/calls.js';
import type { VolumeFinding } from '../../model/volume/calls/survey.js';
import type { Task, WriteRecord } from '../../proto/types.js';

export class SimulatedVolumes {
  readonly #clock: Clock;
  readonly #calls: NodeCallServer;
  readonly #volumes = new Map<string, VolumeFinding>();
  /** By service and volume. */
  readonly #records = new Map<string, WriteRecord>();

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#calls = new NodeCallServer(
      {
        'image-volumes': () => Promise.resolve({ images: [] }),
        'volume-survey': ({ names, marked }) =>
          Promise.resolve({
            found: [...this.#volumes].filter(([name, { mark }]) => !names || names.includes(name) || (marked && mark)),
            now: clock.now(),
          }),
      },
      { clock, log },
    );
  }

  get records(): WriteRecord[] {
    return [...this.#records.values()];
  }

  /** Returns whether `records` has changed. */
  recordStart(task: Task): boolean {
    const { size } = this.#records;
    const now = this.#clock.now();
    const { data_epoch: epoch } = task;
    for (const [name, mark] of Object.entries(task.volume_marks))
      this.#volumes.set(name, { shared: false, empty: false, modified: now, bytes: 1024, mark });
    for (const mount of listWritableMounts(task))
      this.#records.getOrInsert(`${task.service_name} ${mount.volume}`, {
        ...buildWriteRecord(task, mount),
        ...{ epoch, start_epoch: epoch, change_epoch: epoch, last_write: formatRfc3339(now), in_use: true },
        database: recognizeContainerServer(task.spec.container_spec)?.kind.name ?? '',
      });
    return this.#records.size > size;
  }

  /** Answers a manager's questions about volumes, and refuses its other requests. */
  serve(tunnel: Duplex): void {
    createServer((request, response) => {
      const name = parseRequestTarget(request.url ?? '/').path.slice(CALLS_PATH.length);
      if (this.#calls.has(name)) this.#calls.serve(name, request, response).catch(() => tunnel.destroy());
      else response.writeHead(404).end();
    }).emit('connection', tunnel);
  }
}
