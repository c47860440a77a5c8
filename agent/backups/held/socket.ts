/** The Unix socket through which restic's container reaches a held repository, without any network. */
import { once } from 'node:events';
import { chmod, chown, mkdir, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';

/** restic gives up after this status. After a closed connection, it would try again until it is killed. */
const REFUSAL = 'HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

export class RepositorySocket {
  readonly path: string;
  readonly #server: Server;

  /** `accept` returns false if no call may use the repository now. */
  constructor(path: string, accept: (connection: Socket) => boolean) {
    this.path = path;
    this.#server = createServer((connection) => {
      connection.on('error', () => undefined); // restic has exited
      if (!accept(connection)) connection.once('data', () => connection.end(REFUSAL));
    });
  }

  /** `owner` is the container's root, which is another user of the host if the engine remaps users. */
  async listen(owner: { uid: number; gid: number }): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true, mode: 0o711 });
    await once(this.#server.listen(this.path), 'listening');
    await chmod(this.path, 0o600);
    if (owner.uid !== 0) await chown(this.path, owner.uid, owner.gid);
  }

  /** Call this once the container has mounted the socket. Then nobody else can connect, and a crash leaves no file. */
  unlink(): Promise<void> {
    return rm(this.path, { force: true });
  }

  close(): void {
    this.#server.close();
  }
}
