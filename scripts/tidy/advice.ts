/**
 * Finds texts of the cluster that spell a key of stack files. Docker's clients read these texts too, and cannot use our
 * keys. So advice names a key through model/service/label-settings.ts, which adds its label.
 */
import * as ts from 'typescript/ast';
import { getLineNumber, isForTests, isTypeScript, parse, walk, type Finding, type ProjectFile } from './project.js';

const CHECKED = /^(model|manager|api|lib\/errors)\//;
/** These texts are for the manual, or for commands that only read stack files. */
const MANUAL_FILES = [
  'manager/metrics/standby.ts',
  'model/health/catalog.ts',
  'model/revision/kept-policies.ts',
  'model/volume/activity.ts',
  'model/warnings/reasons.ts',
];
/** Keys that only `swarm` can set, with the beginnings of the paths whose texts are about a use of that key. */
const SWARM_ONLY_KEYS: Readonly<Record<string, readonly string[]>> = {
  'x-backup': [
    'lib/errors/releases.ts',
    'manager/data/backups/',
    'manager/rules/validate/volumes.ts',
    'model/volume/methods/',
    'model/volume/policy.ts',
    'model/volume/standby-requirements.ts',
    'model/warnings/volumes.ts',
    'model/warnings/wal-archives.ts',
  ],
  'x-canary': ['manager/services/questions/app-upgrades.ts'],
  'x-folder': ['lib/errors/project-files.ts', 'model/dataset/text.ts', 'model/dataset/split-text.ts'],
  'x-ready': ['manager/rules/validate/ready.ts', 'model/warnings/routes.ts'],
  'x-standby': ['manager/data/standby/', 'manager/rules/validate/', 'model/health/standby.ts'],
};

const KEY_PATTERN = /(?<![\w/-])x-[a-z]+(?:-[a-z]+)*/g;
/** A key that has no label may be advised together with the command that reads it. */
const SWARM_COMMAND = '"swarm stack deploy';

export function checkAdvice(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const file of files) {
    const { path } = file;
    if (!CHECKED.test(path) || !isTypeScript(path) || isForTests(path) || MANUAL_FILES.includes(path)) continue;
    const source = parse(file);
    walk(source, (node) => {
      for (const key of listUnlabeledKeys(readText(node), path)) {
        const message = `names ${key} without a label: use formatSetting or formatVolumeSetting`;
        findings.push({ path, line: getLineNumber(source, node), message });
      }
    });
  }
  return findings;
}

function listUnlabeledKeys(text: string, path: string): string[] {
  // A single word is the name of a key or a header, and no text for people.
  if (!text.includes(' ')) return [];
  const isAllowed = (key: string): boolean => {
    const paths = SWARM_ONLY_KEYS[key];
    return paths !== undefined && (text.includes(SWARM_COMMAND) || paths.some((start) => path.startsWith(start)));
  };
  return (text.match(KEY_PATTERN) ?? []).filter((key) => !isAllowed(key));
}

/** Returns the fixed parts of a string or a template. */
function readText(node: ts.Node): string {
  if (ts.isStringLiteral(node) || ts.isNoSubstitutionTemplateLiteral(node)) return node.text;
  return ts.isTemplateExpression(node)
    ? [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join(' ')
    : '';
}
