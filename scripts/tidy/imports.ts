import { posix } from 'node:path';
import * as ts from 'typescript/ast';
import type { Finding, ProjectFile } from './project.js';
import { isForTests, isGenerated, isTypeScript, getLineNumber, parse, getTopFolder, walk } from './project.js';

/**
 * The folders that each folder may import besides itself (docs/architecture.md). Folders without an entry may import
 * anything, and so may tests.
 */
const MAY_IMPORT: Record<string, readonly string[]> = {
  lib: [],
  proto: ['lib'],
  engine: ['lib'],
  model: ['proto', 'lib'],
  raft: ['proto', 'lib'],
  host: ['engine', 'proto', 'lib'],
  stackfiles: ['model', 'proto', 'lib'],
  client: ['stackfiles', 'model', 'proto', 'lib'],
  manager: ['raft', 'model', 'engine', 'proto', 'lib'],
  agent: ['host', 'model', 'engine', 'proto', 'lib'],
  api: ['model', 'engine', 'proto', 'lib'],
  web: ['client', 'stackfiles', 'model', 'engine', 'proto', 'lib'],
  cli: ['web', 'client', 'stackfiles', 'host', 'model', 'engine', 'proto', 'lib'],
  node: ['web', 'manager', 'agent', 'api', 'host', 'raft', 'model', 'engine', 'proto', 'lib'],
};

/** The folders of manager/ and their parts, the lowest first. Each may import those before it (manager/README.md). */
const MANAGER_LAYERS: Record<string, readonly string[]> = {
  store: [],
  loops: [],
  rules: ['objects', 'datasets', 'tasks', 'networks', 'volumes', 'disruption', 'placement', 'validate', 'specs'],
  access: ['ca', 'tunnels', 'roles'],
  cluster: ['features', 'migrations', 'members', 'sessions', 'dispatcher', 'recovery'],
  data: ['volumes', 'host-paths', 'filesets', 'backups', 'standby'],
  monitoring: ['logs', 'timeline', 'usage', 'channels', 'alerts'],
  routes: ['allocator', 'networks', 'outbound', 'dns', 'certificates'],
  services: [
    'revisions',
    'orchestrator',
    'scheduler',
    'rebalance',
    'reboots',
    'images',
    'autoscale',
    'auto-update',
    'pulls',
    'deploys',
    'runs',
    'cleanup',
    'requests',
    'backup-sets',
    'app-upgrades',
    'removals',
    'follows',
    'commit-statuses',
    'questions',
    'advice',
  ],
  metrics: [],
  control: [],
};
const MANAGER_ORDER = Object.entries(MANAGER_LAYERS).flatMap(([layer, parts]) =>
  parts.length === 0 ? `manager/${layer}/` : parts.map((part) => `manager/${layer}/${part}/`),
);

interface Import {
  from: string;
  to: string;
  line: number;
}

/** Returns the imports between the project's own files, including `import type` and `import()`. */
export function listImports(file: ProjectFile): Import[] {
  const source = parse(file);
  const imports: Import[] = [];
  walk(source, (node) => {
    let specifier: ts.Node | undefined;
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) specifier = node.moduleSpecifier;
    else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword)
      specifier = node.arguments[0];
    if (!specifier || !ts.isStringLiteral(specifier) || !specifier.text.startsWith('.')) return;
    const to = posix.join(posix.dirname(file.path), specifier.text).replace(/\.js$/, '.ts');
    imports.push({ from: file.path, to, line: getLineNumber(source, node) });
  });
  return imports;
}

export function checkImports(files: readonly ProjectFile[]): Finding[] {
  const sources = files.filter((file) => isTypeScript(file.path) && !isGenerated(file.path));
  const paths = new Set(sources.map(({ path }) => path));
  const imports = sources
    .flatMap((file) => listImports(file))
    .map((each) => (paths.has(`${each.to}x`) ? { ...each, to: `${each.to}x` } : each));
  return [...wrongDirections(imports), ...wrongLayers(imports), ...cycles(imports)];
}

function wrongDirections(imports: readonly Import[]): Finding[] {
  const findings: Finding[] = [];
  for (const { from, to, line } of imports) {
    const allowed = MAY_IMPORT[getTopFolder(from)];
    if (!allowed || isForTests(from)) continue;
    if (isForTests(to)) findings.push({ path: from, line, message: `imports ${to}, which is only for tests` });
    if (/^web\/(page|server)\//.test(to) && from.startsWith('web/') && from.split('/')[1] !== to.split('/')[1])
      findings.push({ path: from, line, message: `imports ${to}, but page and server share only web/protocol` });
    if (getTopFolder(to) === getTopFolder(from) || allowed.includes(getTopFolder(to))) continue;
    const others = allowed.length > 0 ? allowed.join(', ') : 'nothing else';
    findings.push({ path: from, line, message: `imports ${to}, but ${getTopFolder(from)} may import ${others}` });
  }
  return findings;
}

function wrongLayers(imports: readonly Import[]): Finding[] {
  // The files at the top combine all parts.
  const rankOf = (path: string): number =>
    posix.dirname(path) === 'manager' ? Infinity : MANAGER_ORDER.findIndex((part) => path.startsWith(part));
  return imports.flatMap(({ from: path, to, line }) => {
    if (getTopFolder(path) !== 'manager' || getTopFolder(to) !== 'manager' || isForTests(path) || isForTests(to))
      return [];
    const unplaced = [path, to].find((each) => rankOf(each) < 0);
    if (unplaced) return { path, line, message: `give ${posix.dirname(unplaced)} a place in MANAGER_LAYERS` };
    return rankOf(to) > rankOf(path) ? { path, line, message: `imports ${to}, which is in a higher layer` } : [];
  });
}

/** Returns one finding for each import that closes a cycle, by a depth-first search. */
function cycles(imports: readonly Import[]): Finding[] {
  const byFile = Map.groupBy(imports, ({ from }) => from);
  const findings: Finding[] = [];
  const done = new Set<string>();
  const path: string[] = [];
  const enter = (file: string): void => {
    path.push(file);
    for (const { to, line } of byFile.get(file) ?? []) {
      const start = path.indexOf(to);
      if (start >= 0) {
        findings.push({ path: file, line, message: `import cycle: ${[...path.slice(start), to].join(' -> ')}` });
      } else if (!done.has(to)) enter(to);
    }
    path.pop();
    done.add(file);
  };
  for (const file of byFile.keys()) if (!done.has(file)) enter(file);
  return findings;
}
