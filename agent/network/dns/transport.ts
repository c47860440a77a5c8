/** Types that the DNS server's UDP and TCP listeners share. */
import type { Clock } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { Asked } from './answer.js';

/** Returns the reply to a message, or undefined if no reply must be sent. Never rejects. */
export type Serve = (message: Buffer, asked: Asked) => Promise<Buffer | undefined>;

export interface TransportOptions {
  port: number;
  clock: Clock;
  log: Log;
  serve: Serve;
}

/** A listener at one address over one transport. */
export interface Transport {
  close(): Promise<void>;
}
