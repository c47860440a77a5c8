/** The DNS server's UDP listener at one address. */
import { createSocket, type RemoteInfo } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import type { DnsListener, DnsListenerOptions } from './transport.js';

/** Listens at `gateway`, this node's address in a container network. Rejects if it cannot listen there. */
export async function listenUdp(gateway: string, { port, serve, log }: DnsListenerOptions): Promise<DnsListener> {
  const socket = createSocket(isIPv6(gateway) ? { type: 'udp6', ipv6Only: true } : { type: 'udp4' });
  let isOpen = true;
  /** Queries whose replies have not been sent yet. */
  const pending = new Set<Promise<void>>();
  const answer = async (bytes: Buffer, { address: source, port: sourcePort }: RemoteInfo): Promise<void> => {
    const reply = await serve(bytes, { source, gateway, overTcp: false });
    if (!reply || !isOpen) return;
    const error = await new Promise<Error | null>((resolve) => socket.send(reply, sourcePort, source, resolve));
    if (error) log.debug({ gateway, source, err: error.message }, 'the name server could not send an answer');
  };
  socket.on('message', (bytes, from) => {
    if (from.port === 0) return; // no answer could reach it
    const answered = answer(bytes, from).finally(() => pending.delete(answered));
    pending.add(answered);
  });
  try {
    const listening = once(socket, 'listening');
    socket.bind({ port, address: gateway, exclusive: true });
    await listening;
  } catch (error) {
    socket.close();
    throw error;
  }
  socket.on('error', ({ message }) => log.warn({ gateway, err: message }, 'the name server missed a question'));
  return {
    close: async () => {
      await Promise.all(pending);
      isOpen = false;
      await new Promise<void>((resolve) => socket.close(resolve));
    },
  };
}
