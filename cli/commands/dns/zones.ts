/**
 * Helps the `swarm dns` commands wait for the leader, which updates the records of DNS zones at their providers in the
 * background.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import type { MethodResponse } from '../../../model/cluster-api.js';
import type { App } from '../../app.js';

export type DnsZoneList = MethodResponse<'listDnsZones'>;

const WAIT_TIMEOUT: Millis = 30_000;
const POLL_INTERVAL: Millis = 250;

/**
 * Polls the DNS zones until `isDone` accepts their status, or until the timeout. Returns the latest state in both
 * cases.
 */
export async function waitForZones(app: App, isDone: (response: DnsZoneList) => boolean): Promise<DnsZoneList> {
  const { clock } = app.io;
  for (const deadline = clock.monotonic() + WAIT_TIMEOUT; ; await sleep(clock, POLL_INTERVAL)) {
    const response = await app.cluster.listDnsZones({});
    if (isDone(response) || clock.monotonic() >= deadline) return response;
  }
}
