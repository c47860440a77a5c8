/** One attempt to send a message, with the rules that hold for every kind of channel. */
import { once } from 'node:events';
import type { Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { checkedLookup } from './addresses.js';
import { KINDS } from './kinds/table.js';
import type { ChannelSpec, Message, Outcome, Send } from './types.js';

const SILENT: Outcome = { result: 'failed', why: `no answer within ${limits.channel_attempt_ms / 1000} seconds` };

const PRIVATE_CA = "the receiver's certificate is not from a known authority. Name a private one with --ca-file";
const CAUSES: Readonly<Record<string, string>> = {
  ENOTFOUND: 'the name of the host is not known',
  EAI_AGAIN: 'no name server answers',
  ECONNREFUSED: 'the host refuses the connection',
  ECONNRESET: 'the receiver has closed the connection',
  EHOSTUNREACH: 'there is no route to the host',
  ENETUNREACH: 'there is no route to the host',
  EPROTO: 'the receiver does not speak TLS on this port',
  CERT_HAS_EXPIRED: "the receiver's certificate has expired",
  ERR_TLS_CERT_ALTNAME_INVALID: "the receiver's certificate is for another name",
  DEPTH_ZERO_SELF_SIGNED_CERT: PRIVATE_CA,
  SELF_SIGNED_CERT_IN_CHAIN: PRIVATE_CA,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: PRIVATE_CA,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: PRIVATE_CA,
};

export const sender =
  (clock: Clock): Send =>
  async (channel, message, stop) => {
    const over = new AbortController();
    const end = (): void => over.abort();
    const late = once(over.signal, 'abort').then(() => SILENT); // the lookup of a name cannot be aborted
    const cancel = clock.after(limits.channel_attempt_ms, end);
    stop.addEventListener('abort', end);
    if (stop.aborted) end();
    try {
      return await Promise.race([late, attempt(channel, message, clock, over.signal)]);
    } catch (error) {
      return over.signal.aborted ? SILENT : { result: 'failed', why: causeOf(error) };
    } finally {
      cancel();
      stop.removeEventListener('abort', end);
      end(); // closes the connection
    }
  };

async function attempt(channel: ChannelSpec, message: Message, clock: Clock, signal: AbortSignal): Promise<Outcome> {
  const url = new URL(channel.url);
  const lookup = await checkedLookup(url);
  if (!lookup) return { result: 'refused', why: 'the host has a link-local address, and nothing is sent to those' };
  signal.throwIfAborted();
  const connection = { lookup, signal, ca: channel.ca_certificate || undefined };
  return KINDS[channel.kind].send({ url, channel, message, now: clock.now(), connection });
}

/** Says why a connection has failed, without its address. */
export function causeOf(error: unknown): string {
  const { code = 'unknown cause' } = error as NodeJS.ErrnoException;
  return CAUSES[code] ?? `the connection has failed (${code})`;
}
