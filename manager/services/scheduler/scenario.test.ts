import { fileURLToPath } from 'node:url';
import { dataDriven } from '../../../lib/testing/datadriven.js';
import { Scenario } from '../../testing/scheduler.js';

const testdata = fileURLToPath(new URL('../../../../manager/services/scheduler/testdata/', import.meta.url));

dataDriven('scheduler', testdata, process.env['REWRITE'] === '1', () => {
  const scenario = new Scenario();
  return (command) => scenario.run(command);
});
