import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { must } from '../../lib/assert.js';
import { EngineApi } from '../lab/engine-api.js';
import type { Lab } from '../lab/lab.js';
import { must as mustRun, shellWord, until } from '../lab/run.js';
import { labDir } from '../lab/state.js';
import { GATE_FILE, HEADER, PROBE_FAILED, type Probes, type Project, type Step } from './project.js';
import type { Command, Container, Plan, Side } from './sides.js';

/** What one side reports of a project in one step. */
export interface Report {
  /** What the programs have observed, by names such as "web: host name". */
  facts: Map<string, string>;
  /** Set if the step is a deploy to the swarm. */
  plan?: Plan | undefined;
}

const SEPARATOR = '--- next probe ---';

/** One project on one side. It acts on the project, and collects what its programs observe. */
export class Trial {
  readonly project: Project;
  readonly #lab: Lab;
  readonly #side: Side;
  /** In /var/lib, which no other host sees. A deploy would not upload a folder that the nodes have. */
  readonly #folder: string;
  /** /run/shared is the same folder on all hosts of a lab, so that one file has the events in their order. */
  readonly #journal: string;
  readonly #variables = { VERSION: 1, OTHER: 1 };
  readonly #previous = new Map<string, string>();
  #report: Report = { facts: new Map() };
  #step: Step = 'start';

  constructor(lab: Lab, side: Side, project: Project) {
    this.project = project;
    this.#lab = lab;
    this.#side = side;
    this.#folder = `/var/lib/projects/${side.name}/${project.name}`;
    this.#journal = `/run/shared/journal-${side.name}-${project.name}`;
  }

  async createFiles(): Promise<void> {
    const folder = this.#locateFolder();
    mkdirSync(folder, { recursive: true });
    mkdirSync(this.#getJournalFolder());
    writeFileSync(join(folder, 'compose.yaml'), `${HEADER}${this.project.file}\n`);
    writeFileSync(join(folder, '.env'), `VERSION=1\nOTHER=1\nJOURNAL=${this.#journal}\n`);
    await mustRun(['sh', '-ec', this.project.setUp ?? ''], { cwd: folder });
  }

  begin(step: Step): void {
    this.#step = step;
    this.#report = { facts: new Map() };
    writeFileSync(join(this.#getJournalFolder(), 'events'), '');
  }

  change(variable: 'VERSION' | 'OTHER'): void {
    const path = join(this.#locateFolder(), '.env');
    const line = `${variable}=${++this.#variables[variable]}`;
    writeFileSync(path, readFileSync(path, 'utf8').replace(new RegExp(`^${variable}=.*`, 'm'), line));
  }

  async run(command: Command): Promise<void> {
    if (command === 'deploy') this.#report.plan = await this.#side.plan?.(this.#folder);
    await this.#side.run(command, this.project.name, this.#folder);
  }

  /** Resolves when the engines have seen the programs end. */
  async crash(): Promise<void> {
    const victims = (await this.#listRunning()).filter(({ service }) => this.project.crashes.includes(service));
    await Promise.all(
      victims.map(async (container) => {
        const before = await this.#findStartTime(container);
        // The exit code says nothing, since the end of PID 1 kills this command too.
        await this.#lab.exec(container.host, ['docker', 'exec', container.id, 'kill', '-USR2', '1']);
        await until(`${container.service} has crashed`, async () => (await this.#findStartTime(container)) !== before);
      }),
    );
  }

  async listRunningIds(): Promise<string[]> {
    return (await this.#listRunning()).map(({ id }) => id);
  }

  /** Makes the health check of the gated service fail. */
  async closeGate(): Promise<void> {
    const { gate } = this.project;
    if (gate) await this.#execute(await this.#awaitContainer(gate.service), `rm ${GATE_FILE}`);
  }

  /** Waits until the gated service runs without being healthy, probes it, and lets its check pass. */
  async passGate(ignoredIds: readonly string[] = []): Promise<void> {
    const { gate } = this.project;
    if (!gate) return;
    const isAtGate = (container: Container): boolean =>
      !ignoredIds.includes(container.id) && this.#side.awaitsCheck(container);
    const gated = await this.#awaitContainer(gate.service, isAtGate);
    await this.#execute(gated, ':');
    await this.#probe(gate.observer, [await this.#awaitContainer(gate.observer)], gate.probes);
    await this.#execute(gated, `echo ${gate.service} healthy >>/journal/events; touch ${GATE_FILE}`);
  }

  /** Waits until the project has settled, and returns the report of the step. */
  async observe(): Promise<Report> {
    const { name, probes } = this.project;
    await until(`${name} has settled under ${this.#side.name}`, async () => {
      const containers = await this.#side.listContainers(name);
      const isHealthy = ({ state, health = 'healthy' }: Container): boolean =>
        state !== 'running' || health === 'healthy';
      return containers.every(isHealthy) && this.#side.isSettled(name, containers);
    });
    const running = Map.groupBy(await this.#listRunning(), ({ service }) => service);
    for (const [service, ofService] of Object.entries(probes))
      await this.#probe(service, must(running.get(service), `a container of ${name} ${service}`), ofService);
    if (this.project.orders) {
      await Promise.all([...running.values()].flat().map((container) => this.#execute(container, ':')));
      this.#readJournal(this.project.orders);
    }
    return this.#report;
  }

  /** Probes the replicas in turn. A fact has the outputs of all of them. */
  async #probe(service: string, containers: readonly Container[], probes: Probes): Promise<void> {
    const entries = Object.entries(probes);
    const commands = entries.map(
      ([, probe]) => `(${typeof probe === 'string' ? probe : probe.changeOf}) 2>&1 || echo ${PROBE_FAILED}`,
    );
    const script = `${commands.join(`\necho ${SEPARATOR}\n`)}`;
    const outputs: string[][] = [];
    for (const container of containers) outputs.push((await this.#execute(container, script)).split(SEPARATOR));
    for (const [index, [fact, probe]] of entries.entries()) {
      const key = `${service}: ${fact}`;
      const lines = outputs.flatMap((output) => must(output[index], key).split('\n'));
      const value = lines
        .map((line) => line.trim().replace(/\s+/g, ' '))
        .filter(Boolean)
        .join(', ');
      const previous = this.#previous.get(key);
      this.#previous.set(key, value);
      if (typeof probe === 'string' || value.includes(PROBE_FAILED)) this.#report.facts.set(key, value);
      else if (previous !== undefined) this.#report.facts.set(key, value === previous ? 'same' : 'new');
    }
  }

  #readJournal(orders: NonNullable<Project['orders']>): void {
    const events = readFileSync(join(this.#getJournalFolder(), 'events'), 'utf8').split('\n').filter(Boolean);
    const words = events.map((event) => event.split(' '));
    for (const [service, own] of Map.groupBy(words, ([name]) => name))
      this.#report.facts.set(`${service}: events`, own.map(([, event]) => event).join(', '));
    for (const { first, second } of orders.filter(({ steps }) => steps.includes(this.#step))) {
      const [a, b] = [events.indexOf(first), events.indexOf(second)];
      assert.ok(a >= 0 && b >= 0, `${this.#side.name}: "${first}" or "${second}" is not among ${events.join(', ')}`);
      this.#report.facts.set(`${first}, then ${second}`, a < b ? 'yes' : 'no');
    }
  }

  /** Runs a script in a container, once its program has started. */
  #execute({ host, id }: Container, script: string): Promise<string> {
    const prelude = `. /usr/local/lib/probes.sh; STEP=${shellWord(this.#step)}
      until [ -e /dev/shm/started ]; do sleep 0.1; done`;
    return this.#lab.must(host, ['docker', 'exec', id, 'sh', '-c', `${prelude}\n${script}`]);
  }

  async #awaitContainer(service: string, matches = (_container: Container): boolean => true): Promise<Container> {
    let found: Container | undefined;
    await until(`${this.project.name} runs ${service} under ${this.#side.name}`, async () => {
      found = (await this.#listRunning()).find((container) => container.service === service && matches(container));
      return found !== undefined;
    });
    return must(found, service);
  }

  async #listRunning(): Promise<Container[]> {
    return (await this.#side.listContainers(this.project.name)).filter(({ state }) => state === 'running');
  }

  /** Returns undefined if the container does not run. */
  async #findStartTime({ host, id }: Container): Promise<string | undefined> {
    const { State } = await new EngineApi(this.#lab.engineSocket(host)).getContainer(id).inspect();
    return State.Running ? State.StartedAt : undefined;
  }

  #locateFolder(): string {
    return join(this.#lab.getRoot(this.#side.host), this.#folder);
  }

  #getJournalFolder(): string {
    return join(labDir(this.#lab.name), 'shared', basename(this.#journal));
  }
}
