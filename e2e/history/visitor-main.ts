/** Runs at the switch, and sends the HTTP requests that its parent asks for. It ends with its parent. */
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

export interface Visit {
  id: number;
  address: string;
  port: number;
  hostname: string;
  method: string;
  path: string;
}

export interface VisitResult {
  id: number;
  /** 0 without a complete answer. */
  status: number;
  /** The answer, or why there is none. */
  body: string;
  wasConnected: boolean;
}

const TIMEOUT_MS = 75_000;

async function visit({ id, address, port, hostname, method, path }: Visit): Promise<VisitResult> {
  let wasConnected = false;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const call = request({ host: address, port, method, path, headers: { host: hostname }, agent: false, signal });
    call.on('socket', (socket) => socket.once('connect', () => (wasConnected = true)));
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      call.on('response', resolve).on('error', reject).end();
    });
    return { id, status: response.statusCode ?? 0, body: await text(response), wasConnected };
  } catch (error) {
    return { id, status: 0, body: signal.aborted ? `no answer in ${TIMEOUT_MS} ms` : String(error), wasConnected };
  }
}

process.on('message', (message: Visit) => void visit(message).then((result) => process.send?.(result)));
process.on('disconnect', () => process.exit(0));
// Ctrl-C reaches the whole process group, and the parent still needs answers while it ends.
process.on('SIGINT', () => undefined);
