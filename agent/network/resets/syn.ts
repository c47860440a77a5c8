import { connect } from 'node:net';
import { nextTurn } from '../../../lib/clock.js';

/** Sends the first packet of a TCP connection, and no other. Rejects if the host cannot send it. */
export type SendSyn = (address: string, port: number) => Promise<void>;

export const sendSyn: SendSyn = async (address, port) => {
  const socket = connect({ host: address, port });
  try {
    await Promise.race([nextTurn(), new Promise((_, reject) => socket.on('error', reject))]);
  } finally {
    socket.destroy();
  }
};
