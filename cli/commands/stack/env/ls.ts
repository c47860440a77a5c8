import { parseTime, type Millis } from '../../../../lib/clock.js';
import { ellipsis, humanDuration } from '../../../../lib/human.js';
import { shortName } from '../../../../model/labels.js';
import { standingOfVariable, type VariableStanding } from '../../../../model/variables/standing.js';
import { renderList, type Column } from '../../../render/list.js';
import { exact } from '../../../render/visible.js';
import { listFormat, type AddCommand } from '../../shared.js';
import { stackServices } from '../load.js';
import { PROJECT_STACK, stackOrProject } from '../project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK)
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Name}}'",
    )
    .addHelpText(
      'after',
      '\nNo command shows a sealed value. A service is "pending" if it has another value until the next deploy.',
    );
  command.action(
    app.action<{ format?: string }>(async ([operand], options) => {
      const stack = stackOrProject(app.io, operand);
      const [{ variables }, services] = await Promise.all([
        app.cluster.listStackVariables({ stack }),
        stackServices(app, stack),
      ]);
      const rows = variables.map((variable) => standingOfVariable(variable, services));
      app.io.out(exact(renderList(rows, columnsOf(stack, app.io.clock.now()), listFormat(options))));
    }),
  );
};

function columnsOf(stack: string, now: Millis): Column<VariableStanding>[] {
  const short = (name: string): string => shortName(stack, name);
  return [
    { key: 'Name', header: 'NAME', value: ({ name }) => name },
    {
      key: 'Value',
      header: 'VALUE',
      value: ({ value }) => value ?? '',
      cell: ({ value }) => ellipsis(value ?? '(sealed)', 40),
    },
    { key: 'Kind', header: 'KIND', value: ({ value }) => (value === null ? 'sealed' : 'plain'), extra: true },
    { key: 'Version', header: 'VERSION', value: ({ version }) => String(version) },
    {
      key: 'SetAt',
      header: 'SET',
      value: ({ set_at }) => set_at,
      cell: ({ set_at }) => `${humanDuration(now - parseTime(set_at))} ago`,
    },
    { key: 'Author', header: 'AUTHOR', value: ({ author }) => author },
    {
      key: 'UsedBy',
      header: 'USED BY',
      value: ({ users }) => users.join(),
      cell: ({ users, pending }) =>
        [...users.map(short), ...pending.map((name) => `${short(name)} (pending)`)].join(', '),
    },
    { key: 'Pending', header: 'PENDING', value: ({ pending }) => pending.join(), extra: true },
  ];
}
