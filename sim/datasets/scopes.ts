/** The small stacks whose states are searched. All files of a scope are versions of one application. */
import { STACK_LABEL } from '../../model/labels.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';

/** A set of the directories of a scope, with one bit for each. */
export type Directories = number;

export interface StackFile {
  title: string;
  /** Undefined if the file removes the service. */
  spec: ServiceSpec | undefined;
  node: string;
  /** In the order of the mounts. */
  mounts: Directories[];
  directories: Directories;
}

export interface Scope {
  name: string;
  nodes: string[];
  /** The names of the directories, by bit. */
  directories: string[];
  /** The first one is deployed at the start. */
  files: StackFile[];
  /** The title of a file that is deployed only after a fault. */
  afterFault?: string;
}

export interface Bounds {
  /** Deploys, rollbacks and consents after the first deploy. */
  changes: number;
  /** Lost nodes, and restores of the managers. */
  faults: number;
}

/** A line is "SERVICE NODE SOURCE:TARGET...". A source that begins with a slash is a host folder. */
function defineScope(name: string, lines: string[]): Scope {
  const directories: string[] = [];
  const files = lines.map((title): StackFile => {
    const [service = '', node = '', ...texts] = title.split(' ');
    if (node === '') return { title, spec: undefined, node, mounts: [], directories: 0 };
    const mounts = texts.map((text) => {
      const [source = '', target = ''] = text.split(':');
      return { type: source.startsWith('/') ? ('bind' as const) : ('volume' as const), source, target };
    });
    const bits = mounts.map(({ source }) => {
      const directory = `${source} on ${node}`;
      if (!directories.includes(directory)) directories.push(directory);
      return 1 << directories.indexOf(directory);
    });
    const constraints = mounts.some(({ type }) => type === 'bind') ? [`node.id==${node}`] : [];
    const spec = makeServiceSpec({
      name: service,
      labels: { [STACK_LABEL]: 'shop' },
      mode: { replicated: { replicas: 1 } },
      task_template: { container_spec: { image: 'app:1', mounts }, placement: { constraints } },
    });
    return { title, spec, node, mounts: bits, directories: bits.reduce((all, bit) => all | bit, 0) };
  });
  return { name, nodes: [...new Set(files.flatMap(({ node }) => node || []))], directories, files };
}

export const SCOPES: readonly Scope[] = [
  defineScope('return', ['db h1 a:/data', 'db h2 b:/data']),
  defineScope('switch', ['db h1 a:/data', 'db h2 b:/data', 'db h1 /srv/c:/data']),
  defineScope('mounts', ['db h1 a:/data', 'db h1 a:/data b:/uploads', 'db h1 a:/data c:/uploads', 'db h1']),
  defineScope('rename', ['db h1 a:/data', 'pg h1 a:/data', 'pg h2 b:/data', 'nothing']),
  // The backup knows no data of db, so only the node's report connects the two names.
  { ...defineScope('late-rename', ['db h1', 'db h1 a:/data', 'pg h2 b:/data']), afterFault: 'pg h2 b:/data' },
];
