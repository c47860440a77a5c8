/** Types that the DNS server's UDP and TCP listeners share. */
import type { Clock } from '../../../lib/clock.js';
import type { Log } from '../../../lib/log.js';
import type { QuerySource } from './answer.js';

/** Returns the reply to a message, or undefined if no reply must be sent. Never rejects. */
export type DnsQueryHandler = (message: Buffer, querySource: QuerySource) => Promise<Buffer | undefined>;

export interface DnsListenerOptions {
  port: number;
  clock: Clock;
  log: Log;
  serve: DnsQueryHandler;
}

/** A listener at one address over one transport. */
export interface DnsListener {
  close(): Promise<void>;
}
