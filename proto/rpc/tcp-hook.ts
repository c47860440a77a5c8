/** Gives access to the TCP sockets of a gRPC client, which grpc-js shows only to its credentials. */
import type { Socket } from 'node:net';
import type { ChannelCredentials } from '@grpc/grpc-js';

/**
 * Calls `onSocket` for each connection, before its TLS handshake. Also aborts a running handshake when the client is
 * closed. grpc-js would otherwise complete it, which wastes the time of a server that may be overloaded.
 */
export function withSocketHook(
  credentials: ChannelCredentials,
  onSocket: (socket: Socket) => void,
): ChannelCredentials {
  const createConnector = credentials._createSecureConnector.bind(credentials);
  credentials._createSecureConnector = (...parameters) => {
    const connector = createConnector(...parameters);
    let handshaking: Socket | undefined;
    let isDestroyed = false;
    return {
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      connect: async (socket) => {
        if (isDestroyed) throw new Error('the client is closed');
        handshaking = socket;
        onSocket(socket);
        try {
          return await connector.connect(socket);
        } finally {
          handshaking = undefined;
        }
      },
      destroy: () => {
        isDestroyed = true;
        handshaking?.destroy();
        connector.destroy();
      },
    };
  };
  return credentials;
}
