import { sleep, type Millis } from '../../../lib/clock.js';
import type { AnswerOf } from '../../../model/cluster-api.js';
import type { App } from '../../app.js';

export type Zones = AnswerOf<'listDnsZones'>;

const WAIT: Millis = 30_000;
const POLL: Millis = 250;

/**
 * Polls the DNS zones until the leader's work satisfies `isDone`, or until the timeout. Returns the latest state in
 * both cases.
 */
export async function zonesWhen(app: App, isDone: (listed: Zones) => boolean): Promise<Zones> {
  const { clock } = app.io;
  for (const end = clock.monotonic() + WAIT; ; await sleep(clock, POLL)) {
    const listed = await app.cluster.listDnsZones({});
    if (isDone(listed) || clock.monotonic() >= end) return listed;
  }
}
