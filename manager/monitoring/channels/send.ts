/**
 * One attempt to send a message to an alert channel (a destination such as a webhook), with the rules that hold for
 * every kind of channel: a timeout, and no link-local addresses. The result 'failed' may be temporary, while 'refused'
 * is permanent.
 */
import { once } from 'node:events';
import type { Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { createCheckedLookup } from './addresses.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import type { AlertChannelSpec, ChannelMessage, DeliveryResult, ChannelSender } from './types.js';

const TIMED_OUT: DeliveryResult = {
  result: 'failed',
  why: `no answer within ${limits.channel_attempt_ms / 1000} seconds`,
};

export const createChannelSender =
  (clock: Clock): ChannelSender =>
  async (channel, message, stopSignal) => {
    const abort = new AbortController();
    const abortAttempt = (): void => abort.abort();
    const timeout = once(abort.signal, 'abort').then(() => TIMED_OUT); // a DNS lookup cannot be aborted
    const cancel = clock.after(limits.channel_attempt_ms, abortAttempt);
    stopSignal.addEventListener('abort', abortAttempt);
    if (stopSignal.aborted) abortAttempt();
    try {
      return await Promise.race([timeout, sendOnce(channel, message, clock, abort.signal)]);
    } catch (error) {
      return abort.signal.aborted ? TIMED_OUT : { result: 'failed', why: describeConnectionError(error) };
    } finally {
      cancel();
      stopSignal.removeEventListener('abort', abortAttempt);
      abortAttempt(); // closes the connection
    }
  };

async function sendOnce(
  channel: AlertChannelSpec,
  message: ChannelMessage,
  clock: Clock,
  signal: AbortSignal,
): Promise<DeliveryResult> {
  const url = new URL(channel.url);
  const lookup = await createCheckedLookup(url);
  if (!lookup) return { result: 'refused', why: 'the host has a link-local address, and nothing is sent to those' };
  signal.throwIfAborted();
  const connection = { lookup, signal, ca: channel.ca_certificate || undefined };
  return CHANNEL_KINDS[channel.kind].send({ url, channel, message, now: clock.now(), connection });
}

/** Says why a connection has failed, without its address. `peer` is the word for its other end. */
export function describeConnectionError(error: unknown, peer = 'receiver'): string {
  const { code = 'unknown cause' } = error as NodeJS.ErrnoException;
  const privateCa = `the ${peer}'s certificate is not from a known authority. Name a private one with --ca-file`;
  const causes: Readonly<Record<string, string>> = {
    ENOTFOUND: 'the name of the host is not known',
    EAI_AGAIN: 'no name server answers',
    ECONNREFUSED: 'the host refuses the connection',
    ECONNRESET: `the ${peer} has closed the connection`,
    EHOSTUNREACH: 'there is no route to the host',
    ENETUNREACH: 'there is no route to the host',
    EPROTO: `the ${peer} does not speak TLS on this port`,
    CERT_HAS_EXPIRED: `the ${peer}'s certificate has expired`,
    ERR_TLS_CERT_ALTNAME_INVALID: `the ${peer}'s certificate is for another name`,
    DEPTH_ZERO_SELF_SIGNED_CERT: privateCa,
    SELF_SIGNED_CERT_IN_CHAIN: privateCa,
    UNABLE_TO_GET_ISSUER_CERT_LOCALLY: privateCa,
    UNABLE_TO_VERIFY_LEAF_SIGNATURE: privateCa,
  };
  return causes[code] ?? `the connection has failed (${code})`;
}
