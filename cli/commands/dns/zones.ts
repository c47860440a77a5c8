import { sleep, type Millis } from '../../../lib/clock.js';
import type { AnswerOf } from '../../../model/cluster-api.js';
import type { App } from '../../app.js';

export type Zones = AnswerOf<'listDnsZones'>;

const WAIT: Millis = 30_000;
const POLL: Millis = 250;

/** Waits for the leader, but not for ever. Returns the zones as they are then. */
export async function zonesWhen(app: App, isDone: (listed: Zones) => boolean): Promise<Zones> {
  const { clock } = app.io;
  for (const end = clock.monotonic() + WAIT; ; await sleep(clock, POLL)) {
    const listed = await app.cluster.listDnsZones({});
    if (isDone(listed) || clock.monotonic() >= end) return listed;
  }
}
