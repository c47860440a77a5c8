import { connect } from 'node:net';
import { nextTurn } from '../../../lib/clock.js';

/**
 * Sends the first packet (SYN) of a TCP connection, and closes the socket in the next turn of the event loop, without
 * waiting for an answer. Rejects if the host cannot send the packet.
 */
export type SendSyn = (address: string, port: number) => Promise<void>;

export const sendSyn: SendSyn = async (address, port) => {
  const socket = connect({ host: address, port });
  try {
    await Promise.race([nextTurn(), new Promise((_, reject) => socket.on('error', reject))]);
  } finally {
    socket.destroy();
  }
};
