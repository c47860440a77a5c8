import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { SiteAddress, SiteRequest, SiteResponse } from '../../history/backend.js';
import type { Lab } from '../lab/lab.js';
import type { Answer } from './app/numbers.js';
import type { Visit, VisitResult } from './visitor-main.js';

const PROGRAM = fileURLToPath(import.meta.resolve('./visitor-main.js'));
const ERROR_LENGTH_MAX = 300;

function toHttp(request: SiteRequest): Pick<Visit, 'method' | 'path'> {
  if (request.type === 'add') return { method: 'POST', path: `/numbers/${request.number}` };
  return { method: 'GET', path: request.type === 'read' ? '/numbers' : '/check' };
}

/** Sends requests from one process at the switch, which also reaches a host that is cut off from the others. */
export class Visitor {
  readonly #lab: Lab;
  readonly #getRunId: (container: string) => string;
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, (result: VisitResult) => void>();
  #lastId = 0;

  constructor(lab: Lab, getRunId: (container: string) => string) {
    this.#lab = lab;
    this.#getRunId = getRunId;
    this.#child = lab.startAtSwitch([process.execPath, PROGRAM], ['ignore', 'ignore', 'inherit', 'ipc']);
    this.#child.on('message', (result: VisitResult) => this.#pending.get(result.id)?.(result));
    this.#child.on('exit', () => {
      for (const id of this.#pending.keys()) this.#giveUp(id);
    });
  }

  async send(host: string, site: SiteAddress, request: SiteRequest): Promise<SiteResponse> {
    const [id, address] = [++this.#lastId, this.#lab.address(host)];
    const visit: Visit = { id, address, port: 80, hostname: address, ...site, ...toHttp(request) };
    const { status, body, wasConnected } = await new Promise<VisitResult>((resolve) => {
      this.#pending.set(id, resolve);
      this.#child.send(visit, (error) => error && this.#giveUp(id));
    });
    this.#pending.delete(id);
    const error = body.replaceAll(/\s+/g, ' ').trim().slice(0, ERROR_LENGTH_MAX);
    if (status !== 200) return { outcome: status === 0 && wasConnected ? 'unknown' : 'failed', status, error };
    try {
      return this.#parseAnswer(body);
    } catch {
      return { outcome: 'failed', status, error: `no answer of the app: ${error}` };
    }
  }

  close(): void {
    this.#child.kill('SIGKILL');
  }

  #parseAnswer(body: string): SiteResponse {
    const { container, numbers, damage, version, imageVersion } = JSON.parse(body) as Answer;
    return {
      outcome: 'ok',
      status: 200,
      ...(container !== undefined && { server: this.#getRunId(container) }),
      ...(numbers && { numbers: numbers.reduce((bits, number) => bits | (1n << BigInt(number)), 0n) }),
      ...(damage !== undefined && { damage }),
      ...(version !== undefined && imageVersion !== undefined && { version, imageVersion }),
    };
  }

  #giveUp(id: number): void {
    this.#pending.get(id)?.({ id, status: 0, body: 'the visitor has ended', wasConnected: true });
  }
}
