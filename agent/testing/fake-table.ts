/** The nftables table in memory, for tests. It reads text and prints JSON, and refuses what the real one refuses. */
import { must } from '../../lib/assert.js';
import { blocksOverlap, parseSubnet } from '../../lib/ip.js';
import { hasBackendIndex, isSetName, SETS } from '../../host/network/table.js';

type Element = [key: string, value: string];

export class FakeTable {
  exists = false;
  readonly sets = new Map<string, Map<string, string>>();
  readonly chains = new Map<string, string[]>();

  /** Applies all lines in one transaction, or none. Returns the error message; "" for success. */
  load(text: string): string {
    const before = { exists: this.exists, sets: copyOf(this.sets), chains: new Map(this.chains) };
    try {
      const end = /^table inet swarm \{/m.test(text) ? text.indexOf('\n}\n') + 3 : 0;
      if (end > 0) this.#declare(text.slice(0, end));
      for (const line of text.slice(end).split('\n').filter(Boolean)) this.#line(line);
      this.#checkChains();
      return '';
    } catch (error) {
      this.exists = before.exists;
      replace(this.sets, before.sets);
      replace(this.chains, before.chains);
      return `Error: ${String(error)}`;
    }
  }
  elements(set: string): Element[] {
    return [...(this.sets.get(set) ?? [])];
  }
  json(): string {
    const sets = [...this.sets].map(([name, elements]) => ({
      set: { name, elem: [...elements].map(([key, value]) => elementJson(name, key, value)) },
    }));
    const chains = [...this.chains].flatMap(([name, rules]) => [
      { chain: { name } },
      ...rules.map((rule) => ({ rule: { chain: name, expr: rule } })),
    ]);
    return JSON.stringify({ nftables: [...sets, ...chains] });
  }

  #declare(text: string): void {
    this.exists = true;
    this.sets.clear();
    this.chains.clear();
    for (const [, name = ''] of text.matchAll(/^ {2}(?:set|map) (\w+) \{/gm)) this.sets.set(name, new Map());
    for (const [, name = '', body = ''] of text.matchAll(
      /^ {2}chain (\w+) \{\n([^}]*(?:\{[^}\n]*\}[^}]*)*)\n {2}\}/gm,
    )) {
      this.chains.set(
        name,
        body.split('\n').map((line) => line.trim()),
      );
    }
  }
  #line(line: string): void {
    const [verb = '', what = '', , , name = '', ...rest] = line.split(' ');
    if (line === 'table inet swarm') this.exists = true;
    else if (line === 'delete table inet swarm') {
      this.exists = false;
      this.sets.clear();
      this.chains.clear();
    } else if (what === 'element') this.#elements(verb, name, rest.join(' ').slice(2, -2));
    else if (what === 'chain' && verb === 'add') this.chains.set(name, this.chains.get(name) ?? []);
    else if (what === 'chain' && verb === 'flush') this.chains.set(name, []);
    else if (what === 'chain' && verb === 'delete') must(this.chains.delete(name) || undefined, `chain ${name}`);
    else if (what === 'rule') must(this.chains.get(name), `chain ${name}`).push(rest.join(' '));
    else throw new Error(`syntax error: ${line}`);
  }
  #elements(verb: string, name: string, text: string): void {
    const set = must(this.sets.get(name), `set ${name}`);
    for (const item of text.split(', ')) {
      const [key = '', value = ''] = item.replaceAll('"', '').split(' : ');
      if (verb === 'delete') must(set.delete(key) || undefined, `element ${item} of ${name}`);
      else if (set.has(key) && set.get(key) !== value)
        throw new Error(`element ${item} of ${name} is there with another value`);
      else if (!set.has(key) && isSetName(name) && SETS[name].declaration.includes('flags interval')) {
        const block = must(parseSubnet(key), `subnet ${key}`);
        const other = set.keys().find((each) => blocksOverlap(must(parseSubnet(each), `subnet ${each}`), block));
        if (other !== undefined) throw new Error(`interval ${key} of ${name} overlaps with ${other}`);
        set.set(key, value);
      } else set.set(key, value);
    }
  }
  /** Every chain that an element refers to must exist. */
  #checkChains(): void {
    for (const elements of this.sets.values())
      for (const value of elements.values())
        if (value.startsWith('goto ')) must(this.chains.get(value.slice(5)), value);
  }
}

const copyOf = (sets: ReadonlyMap<string, ReadonlyMap<string, string>>) =>
  new Map([...sets].map(([name, set]) => [name, new Map(set)]));
function replace<T>(target: Map<string, T>, source: ReadonlyMap<string, T>): void {
  target.clear();
  for (const [key, value] of source) target.set(key, value);
}

const classid = (number: number): string => (number === 0 ? 'none' : `0:${number.toString(16)}`);

function elementJson(set: string, key: string, value: string): unknown {
  const part = (text: string): unknown => {
    const [address = '', length] = text.split('/');
    return length === undefined ? text : { prefix: { addr: address, len: Number(length) } };
  };
  const parts = key.split(' . ').map(part);
  if (isSetName(set) && hasBackendIndex(set)) parts.push(classid(Number(parts.pop())));
  const written = parts.length > 1 ? { concat: parts } : parts[0];
  if (!isSetName(set) || !SETS[set].isMap) return written;
  return [written, value.startsWith('goto ') ? { goto: { target: value.slice(5) } } : value];
}
