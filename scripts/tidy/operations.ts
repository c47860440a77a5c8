/** Finds code that reads the operation of a volume or a stack, where it should ask model/volume/arbiter.ts. */
import * as ts from 'typescript/ast';
import { isForTests, isTypeScript, getLineNumber, parse, walk, type Finding, type ProjectFile } from './project.js';

const CHECKED = /^(manager|model|api)\//;
/** Beginnings of paths, by their reason to read it. */
const READERS = {
  'the arbiter, and what applies its verdicts': [
    'model/volume/activity.ts',
    'model/volume/arbiter.ts',
    'manager/rules/volumes/operation.ts',
    'manager/services/backup-sets/record.ts',
    'manager/services/backup-sets/requests.ts',
    'manager/cluster/recovery/volumes.ts',
  ],
  'they carry out or follow an operation of their own': [
    'manager/data/volumes/operations.ts',
    'manager/data/volumes/run.ts',
    'manager/data/backups/backup.ts',
    'manager/data/backups/companions.ts',
    'manager/data/backups/volume-backup.ts',
    'manager/data/backups/stage.ts',
    'manager/data/backups/restore.ts',
    'manager/data/backups/restore-test.ts',
    'manager/data/backups/set-',
    'manager/data/backups/loss.ts',
    'manager/data/backups/host-folders.ts',
    'manager/data/backups/upgrade-pause.ts',
    'manager/data/backups/test-schedule.ts',
    'manager/data/standby/status-notes.ts',
    'manager/data/standby/record.ts',
    'manager/data/standby/reconciliation.ts',
    'manager/services/app-upgrades/decide.ts',
    'manager/services/app-upgrades/rehearsal.ts',
    'manager/services/backup-sets/set-loop.ts',
    'manager/services/backup-sets/stack-run.ts',
    'manager/services/backup-sets/restore.ts',
    'manager/services/backup-sets/execute-operation.ts',
    'manager/services/backup-sets/retention.ts',
    'model/volume/drain-moves.ts',
  ],
  'they keep what an operation uses, or look for what it has left': [
    'manager/data/filesets/needed.ts',
    'manager/data/backups/target-requests.ts',
    'manager/data/volumes/node-surveyor.ts',
  ],
  'they convert the services that it stores': ['manager/cluster/migrations/steps/services.ts'],
  'they report it': [
    'manager/monitoring/',
    'manager/metrics/',
    'model/health/in-progress.ts',
    'model/stack/backup-health.ts',
    'model/volume/operation-text.ts',
    'model/volume/restore-tests.ts',
  ],
};

export function checkOperations(files: readonly ProjectFile[]): Finding[] {
  const readers = Object.values(READERS).flat();
  const findings: Finding[] = [];
  for (const file of files) {
    const { path } = file;
    if (!CHECKED.test(path) || !isTypeScript(path) || isForTests(path) || readers.some((each) => path.startsWith(each)))
      continue;
    const source = parse(file);
    walk(source, (node) => {
      const owner = ownerOfOperation(node);
      // A procedure may read the operation of its own run.
      if (!owner || /\b(run|operationRun|execution)$/.test(owner.getText(source))) return;
      findings.push({
        path,
        line: getLineNumber(source, node),
        message: 'reads `operation`: ask model/volume/arbiter.ts or activity.ts',
      });
    });
  }
  return findings;
}

function ownerOfOperation(node: ts.Node): ts.Node | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.name.text === 'operation' ? node.expression : undefined;
  if (!ts.isObjectBindingPattern(node)) return undefined;
  const hasField = node.elements.some(({ propertyName, name }) => (propertyName ?? name)?.getText() === 'operation');
  if (!hasField) return undefined;
  return (ts.hasInitializer(node.parent) && node.parent.initializer) || node;
}
