import type { LookupFunction } from 'node:net';
import type { Millis } from '../../../lib/clock.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';

export type AlertChannelSpec = AlertChannel['spec'];

/**
 * What is sent to an alert channel (a receiver such as Slack or e-mail): a notice (a stored alert message), a test, or
 * a ping to a dead man's switch. `text` is complete without `title`, since some kinds of channel show no title.
 */
export interface ChannelMessage extends Pick<
  Notice,
  'id' | 'incident_id' | 'rule' | 'severity' | 'labels' | 'since' | 'title' | 'text'
> {
  kind: Notice['kind'] | 'test';
  /** Id of the cluster, for receivers that serve several. */
  swarm: string;
}

/**
 * `why` contains only our own text and error codes. Text from the receiver or from a library might contain the URL,
 * which is secret.
 */
export type DeliveryFailure =
  /** A later attempt may succeed. `after`: the delay that the receiver asks for. */
  | { result: 'failed'; why: string; after?: Millis }
  /** `refused`: this message would be refused again. `gone`: every message would. */
  | { result: 'refused' | 'gone'; why: string };
export type DeliveryResult = { result: 'sent' } | DeliveryFailure;

/** Makes one attempt, with a timeout. Never rejects. */
export type ChannelSender = (
  channel: AlertChannelSpec,
  message: ChannelMessage,
  signal: AbortSignal,
) => Promise<DeliveryResult>;

/** Everything that a `ChannelDriver` needs for one attempt to send a message. */
export interface DeliveryAttempt {
  url: URL;
  channel: AlertChannelSpec;
  message: ChannelMessage;
  now: Millis;
  /**
   * Options for the connection. `lookup` returns only addresses of the URL's host that were checked not to be
   * link-local.
   */
  connection: { lookup: LookupFunction; signal: AbortSignal; ca: string | undefined };
}

/** Implements one kind of alert channel, such as Slack or e-mail. */
export interface ChannelDriver {
  /** Such as "https:". */
  protocols: readonly string[];
  /** Whether the URL is recognizably one of this kind of channel. */
  recognizes(url: URL): boolean;
  /** Returns what is wrong with the URL, without quoting it. */
  findUrlProblem?(url: URL): string | undefined;
  /** The minimum time between two messages, by the receiver's rate limits. */
  minInterval: Millis;
  /**
   * What the receiver is sent every minute. 'repeat': the alerts that are still firing. 'ping': a sign of life, in
   * place of all other messages.
   */
  periodic?: 'repeat' | 'ping';
  /** May reject with an error of the connection. */
  send(attempt: DeliveryAttempt): Promise<DeliveryResult>;
}
