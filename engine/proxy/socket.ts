/**
 * Sockets to the container engine that do not lose the engine's last data, even if the engine hangs up while we still
 * write.
 */
import { Agent, type AgentOptions, type RequestOptions } from 'node:http';
import { Socket } from 'node:net';

type Callback = (error?: Error | null) => void;

/**
 * Treats a broken connection as the end of writing only. An engine hangs up as soon as the program of an `exec` or
 * `attach` has ended, while its client may still be writing. An ordinary socket fails then, and drops the data that was
 * not read yet.
 */
export class EngineSocket extends Socket {
  #hasHungUp = false;

  override _write(chunk: unknown, encoding: BufferEncoding, done: Callback): void {
    super._write(chunk, encoding, (error) => done(isHangUp(error) ? null : error));
  }
  override _writev(chunks: { chunk: unknown; encoding: BufferEncoding }[], done: Callback): void {
    super._writev?.(chunks, (error) => done(isHangUp(error) ? null : error));
  }
  override destroy(error?: Error): this {
    if (this.#hasHungUp || !isHangUp(error) || this.readableEnded) return super.destroy(error);
    this.#hasHungUp = true;
    this.push(null); // the kernel reports this error after all received data
    this.read(0); // emits the end even if nothing reads
    return this;
  }
}

function isHangUp(error: NodeJS.ErrnoException | null | undefined): boolean {
  return error?.code === 'EPIPE' || error?.code === 'ECONNRESET';
}

/** `halfOpen`: each side closes its half of the connection separately. */
export function dialEngine({ socketPath: path, host, port }: RequestOptions, halfOpen = false): Socket {
  const socket = new EngineSocket({ allowHalfOpen: halfOpen });
  return path ? socket.connect({ path }) : socket.connect({ host: host ?? 'localhost', port: Number(port) });
}

/** An HTTP agent that pools EngineSockets. */
export class EngineAgent extends Agent {
  readonly #target: RequestOptions;
  constructor(target: RequestOptions, options: AgentOptions) {
    super(options);
    this.#target = target;
  }
  override createConnection(): Socket {
    return dialEngine(this.#target);
  }
}
