import type { LookupFunction } from 'node:net';
import type { Millis } from '../../../lib/clock.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';

export type ChannelSpec = AlertChannel['spec'];

/** What is sent: a notice, a test or a ping. The text is complete without the title, which not every kind has. */
export interface Message extends Pick<
  Notice,
  'id' | 'incident_id' | 'rule' | 'severity' | 'labels' | 'since' | 'title' | 'text'
> {
  kind: Notice['kind'] | 'test';
  /** Id of the cluster, for receivers that serve several. */
  swarm: string;
}

/** `why` is made of our own words and of codes. Words of the receiver or of a library might contain the URL. */
export type Failure =
  /** A later attempt may succeed. `after`: the pause that the receiver asks for. */
  | { result: 'failed'; why: string; after?: Millis }
  /** `refused`: this message would be refused again. `gone`: every message would. */
  | { result: 'refused' | 'gone'; why: string };
export type Outcome = { result: 'sent' } | Failure;

/** Makes one attempt, of limited time. It never rejects. */
export type Send = (channel: ChannelSpec, message: Message, signal: AbortSignal) => Promise<Outcome>;

/** Everything that a kind needs for one attempt. */
export interface Attempt {
  url: URL;
  channel: ChannelSpec;
  message: Message;
  now: Millis;
  /** Options for the connection. `lookup` returns only addresses that have been checked. */
  connection: { lookup: LookupFunction; signal: AbortSignal; ca: string | undefined };
}

/** One kind of receiver. */
export interface ChannelKind {
  /** Such as "https:". */
  protocols: readonly string[];
  /** Whether the URL shows that it is of this kind. */
  recognizes(url: URL): boolean;
  /** Returns what the URL lacks, without quoting it. */
  problem?(url: URL): string | undefined;
  /** The least time between two messages, by the receiver's limits. */
  gap: Millis;
  /** What it is sent every minute: its open incidents again, or a ping in place of all messages. */
  regularly?: 'repeat' | 'ping';
  /** May reject with an error of the connection. */
  send(attempt: Attempt): Promise<Outcome>;
}
