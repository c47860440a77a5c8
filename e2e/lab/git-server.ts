/** A git repository on a host of a lab, behind the lab's sshd or an HTTPS server, and a developer who pushes to it. */
import { join } from 'node:path';
import type { Lab } from './lab.js';
import { until } from './run.js';
import { LabSsh } from './ssh.js';

const FOLDER = '/var/lib/git';
const AUTHORIZED_KEYS = `${FOLDER}/authorized_keys`;
const HTTPS_PORT = 8443;
export const GIT_ENV = {
  HOME: FOLDER,
  GIT_CONFIG_NOSYSTEM: '1',
  ...{ GIT_AUTHOR_NAME: 'Ana', GIT_AUTHOR_EMAIL: 'ana@example.com' },
  ...{ GIT_COMMITTER_NAME: 'Ana', GIT_COMMITTER_EMAIL: 'ana@example.com' },
};

export class LabGitServer {
  readonly sshUrl: string;
  readonly httpsUrl: string;
  readonly #lab: Lab;
  readonly #host: string;

  private constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.#host = host;
    this.sshUrl = `root@${lab.address(host)}:${FOLDER}/shop.git`;
    this.httpsUrl = `https://${lab.address(host)}:${HTTPS_PORT}/shop.git`;
  }

  /** The repository is empty, and accepts no key. */
  static async start(lab: Lab, host: string): Promise<LabGitServer> {
    const server = new LabGitServer(lab, host);
    await lab.must(host, ['mkdir', '-p', `${FOLDER}/work`]);
    await server.run('git init -q --bare ../shop.git; git init -q; git checkout -q -b main');
    await (await LabSsh.of(lab)).serve(host, { config: [`AuthorizedKeysFile ${AUTHORIZED_KEYS}`] });
    return server;
  }

  /** Runs a script in the developer's checkout, which must succeed. */
  run(script: string, input?: string): Promise<string> {
    return this.#lab.must(this.#host, ['sh', '-ec', `cd ${FOLDER}/work; ${script}`], { env: GIT_ENV, input });
  }

  /** Writes the files, commits all changes and pushes them with force. Returns the commit's id. */
  async push(subject: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    for (const [path, text] of Object.entries(files))
      await this.run(`mkdir -p "$(dirname ${path})"; cat >${path}`, `${text}\n`);
    const script = 'git add -A; git commit -q --allow-empty -F -; git push -q -f ../shop.git HEAD; git rev-parse HEAD';
    return (await this.run(script, subject)).trim();
  }

  /** Replaces the keys that the server accepts. */
  async authorize(keys: string): Promise<void> {
    await this.run(`cat >${AUTHORIZED_KEYS}`, `${keys}\n`);
  }

  /** sshd reads its key for each connection. Returns the new fingerprint. */
  async replaceHostKey(): Promise<string> {
    const key = '/run/lab/ssh/host';
    const script = `rm -f ${key} ${key}.pub; ssh-keygen -q -t ed25519 -N '' -f ${key}; ssh-keygen -l -f ${key}`;
    return (await this.run(script)).split(' ')[1] ?? '';
  }

  /**
   * Serves the repository to whoever has the token. Returns the server's certificate, which is its own authority. `env`
   * is for the program that issues it.
   */
  async serveHttps(token: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
    const subject = `-subj /CN=git -addext subjectAltName=IP:${this.#lab.address(this.#host)}`;
    const files = `-keyout ${FOLDER}/key.pem -out ${FOLDER}/cert.pem`;
    const issue = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 ${subject} ${files}`;
    await this.#lab.must(this.#host, issue.split(' '), { env });
    const program = join(import.meta.dirname, 'git-https-main.js');
    await this.#lab.startProgram(this.#host, 'git', [process.execPath, program, FOLDER, String(HTTPS_PORT), token]);
    await until('the HTTPS server listens', async () => (await this.run(`ss -Hltn 'sport = :${HTTPS_PORT}'`)) !== '');
    return this.run(`cat ${FOLDER}/cert.pem`);
  }
}
