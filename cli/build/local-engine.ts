/**
 * A client for the Docker engine of the machine on which the command runs. Each connection goes through `docker system
 * dial-stdio`, so $DOCKER_HOST, Docker contexts and their certificates all apply, as for `docker build`.
 */
import { spawn } from 'node:child_process';
import { Agent, type AgentOptions } from 'node:http';
import { Duplex } from 'node:stream';
import { EngineClient } from '../../engine/client.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';

/** The client's requests also throw DOCKER_MISSING and DOCKER_UNREACHABLE. */
export const createLocalEngineClient = ({ env }: Pick<Io, 'env'>): EngineClient =>
  createClient(new DialStdioAgent(env));

/** Runs `use` with a client whose requests share a connection, since each new connection starts the docker command. */
export async function withLocalEngine<Result>(
  { env }: Pick<Io, 'env'>,
  use: (engine: EngineClient) => Promise<Result>,
): Promise<Result> {
  const agent = new DialStdioAgent(env, { keepAlive: true });
  return use(createClient(agent)).finally(() => agent.destroy());
}

const createClient = (agent: Agent): EngineClient =>
  new EngineClient({ addr: 'this machine', target: { host: 'docker' }, agent });

/** Explains why the docker command did not start. */
export const dockerMissingError = (cause: NodeJS.ErrnoException): SwarmError =>
  swarmError('DOCKER_MISSING', { detail: cause.code === 'ENOENT' ? 'it is not in $PATH' : cause.message }, { cause });

class DialStdioAgent extends Agent {
  readonly #env: Io['env'];

  constructor(env: Io['env'], options?: AgentOptions) {
    super(options);
    this.#env = env;
  }

  override createConnection(): Duplex {
    const docker = spawn('docker', ['system', 'dial-stdio'], { env: this.#env });
    const connection = new Duplex({
      read: () => void docker.stdout.resume(),
      write: (chunk: Buffer, _, done) => void docker.stdin.write(chunk, () => done()),
      final: (done) => void docker.stdin.end(() => done()),
      destroy: (error, done) => {
        for (const pipe of docker.stdio) pipe?.destroy();
        docker.kill();
        done(error);
      },
    });
    let stderr = '';
    docker.stdin.on('error', () => undefined); // the exit code is more informative
    docker.stdout.on('data', (chunk: Buffer) => connection.push(chunk) || docker.stdout.pause());
    docker.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    docker.once('error', (error) => connection.destroy(dockerMissingError(error)));
    docker.once('close', (code) => {
      if (code === 0) connection.push(null);
      else connection.destroy(swarmError('DOCKER_UNREACHABLE', { said: stderr.trim() || 'it has ended' }));
    });
    // An HTTP agent calls these socket methods when it keeps or reuses a connection.
    const returnConnection = (): Duplex => connection;
    return Object.assign(connection, {
      setKeepAlive: returnConnection,
      setTimeout: returnConnection,
      ref: returnConnection,
      unref: returnConnection,
    });
  }
}
