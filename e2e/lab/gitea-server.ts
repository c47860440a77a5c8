/** Gitea as a program on a host of a lab, with HTTPS, one private repository, and a developer who pushes to it. */
import { GITEA_SETTINGS, GITEA_USER } from '../images/gitea.js';
import { GIT_ENV } from './git-server.js';
import type { Lab } from './lab.js';
import { until } from './run.js';

const FOLDER = '/var/lib/gitea';
const PORT = 3000;
const LOGIN = `${GITEA_USER.name}:${GITEA_USER.password}`;
const REPOSITORY = `${GITEA_USER.name}/blog`;

export class LabGitea {
  readonly url: string;
  readonly #origin: string;
  readonly #lab: Lab;
  readonly #host: string;

  private constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.#host = host;
    this.#origin = `https://${lab.address(host)}:${PORT}`;
    this.url = `${this.#origin}/${REPOSITORY}.git`;
  }

  /** `program` is the path of Gitea. */
  static async start(lab: Lab, host: string, program: string): Promise<LabGitea> {
    const server = new LabGitea(lab, host);
    const settings = `${GITEA_SETTINGS}[server]
PROTOCOL = https
HTTP_PORT = ${PORT}
CERT_FILE = ${FOLDER}/cert.pem
KEY_FILE = ${FOLDER}/key.pem
`;
    const gitea = [program, '--work-path', FOLDER, '--config', `${FOLDER}/app.ini`];
    const subject = `-subj /CN=gitea -addext subjectAltName=IP:${lab.address(host)}`;
    await lab.must(host, ['mkdir', '-p', `${FOLDER}/work`]);
    await server.#run(
      `git init -q -b main; cd ..; cat >app.ini
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 ${subject} -keyout key.pem -out cert.pem
      ${gitea.join(' ')} migrate
      ${gitea.join(' ')} admin user create --admin --username ${GITEA_USER.name} --password ${GITEA_USER.password} --email ana@example.com`,
      settings,
    );
    await lab.startProgram(host, 'gitea', ['env', `HOME=${FOLDER}`, ...gitea, 'web']);
    await until('Gitea listens', async () => (await server.#run(`ss -Hltn 'sport = :${PORT}'`)) !== '', {
      everyMs: 500,
    });
    await server.#call('/user/repos', { name: 'blog', private: true, default_branch: 'main' });
    return server;
  }

  /** The server's certificate is its own authority. */
  readCertificate(): Promise<string> {
    return this.#run('cat ../cert.pem');
  }

  async createToken(scope: string): Promise<string> {
    const token = await this.#call(`/users/${GITEA_USER.name}/tokens`, { name: scope, scopes: [scope] });
    return (token as { sha1: string }).sha1;
  }

  /** Writes the files, commits them and pushes. Returns the commit's id. */
  async push(subject: string, files: Readonly<Record<string, string>>): Promise<string> {
    for (const [name, text] of Object.entries(files)) await this.#run(`cat >${name}`, `${text}\n`);
    const push = `git push -q ${this.url.replace('//', `//${LOGIN}@`)} main`;
    return (await this.#run(`git add -A; git commit -q -F -; ${push}; git rev-parse HEAD`, subject)).trim();
  }

  /** Returns what Gitea shows beside the commit, as "NAME STATE: DESCRIPTION". */
  async listStatuses(commit: string): Promise<string[]> {
    const { statuses } = (await this.#call(`/repos/${REPOSITORY}/commits/${commit}/status`)) as {
      statuses: Record<'context' | 'status' | 'description', string>[] | null;
    };
    return (statuses ?? []).map(({ context, status, description }) => `${context} ${status}: ${description}`).sort();
  }

  /** Returns the one state that Gitea makes of all statuses of the commit. */
  async readCombinedState(commit: string): Promise<string> {
    return ((await this.#call(`/repos/${REPOSITORY}/commits/${commit}/status`)) as { state: string }).state;
  }

  async #call(path: string, body?: object): Promise<unknown> {
    const data = body ? "--header 'content-type: application/json' --data @-" : '';
    const curl = `curl -sS --fail-with-body --cacert ../cert.pem --user ${LOGIN} ${data} ${this.#origin}/api/v1${path}`;
    return JSON.parse(await this.#run(curl, JSON.stringify(body)));
  }

  #run(script: string, input?: string): Promise<string> {
    const env = { ...GIT_ENV, HOME: FOLDER, GIT_SSL_CAINFO: `${FOLDER}/cert.pem`, no_proxy: '*' };
    return this.#lab.must(this.#host, ['sh', '-ec', `cd ${FOLDER}/work; ${script}`], { env, input });
  }
}
