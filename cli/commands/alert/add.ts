/**
 * `swarm alert add`: adds an alert channel, which is a receiver of alerts, such as Slack, email or a webhook. A
 * "deadman" channel is a dead man's switch: the leader pings it every minute, and the receiver raises the alarm when
 * the pings stop.
 */
import { swarmError } from '../../../lib/errors.js';
import { describeChannelMessages } from '../../../model/health/channel-state.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { Io } from '../../app.js';
import { collectValues } from '../../flags/define.js';
import type { AddCommand } from '../shared.js';

interface Options {
  name?: string;
  kind?: string;
  urlFile?: string;
  secretFile?: string;
  caFile?: string;
  deploys?: string[];
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[url]', 'where messages go. Without it, the command asks for it, or reads it from stdin')
    .option('--name <string>', 'Name of the channel (default: its kind)')
    .option(
      '--kind <string>',
      'ntfy, slack, discord, telegram, email, alertmanager, deadman or webhook (default: as the URL shows, else webhook)',
    )
    .option('--deploys <stack>', 'Send the result of each deploy of this stack, in place of alerts', collectValues)
    .option('--url-file <file>', 'File with the URL')
    .option('--secret-file <file>', 'Webhook: file with the secret that signs the messages (default: a new one)')
    .option('--ca-file <file>', "CA certificate, if the receiver's certificate is from a private CA")
    .addHelpText(
      'after',
      `
A manager sends a test message first. The URL is kept like a secret, and no command shows it again. To keep it out of
your shell's history too, leave it out and paste it when asked.

Examples:
  swarm alert add https://ntfy.sh/TOPIC
  swarm alert add ntfy+https://push.example.com/TOPIC
  swarm alert add https://hooks.slack.com/services/T0/B0/TOKEN
  swarm alert add https://discord.com/api/webhooks/ID/TOKEN
  swarm alert add 'https://api.telegram.org/botTOKEN/sendMessage?chat_id=ID'
  swarm alert add 'smtp://USER:PASSWORD@mail.example.com?from=swarm@example.com&to=ops@example.com'
  swarm alert add http://alertmanager.example.com:9093/api/v2/alerts
  swarm alert add --kind deadman https://checks.example.com/ping/TOKEN
  swarm alert add --deploys shop https://ntfy.sh/TOPIC`,
    )
    .action(
      app.action<Options>(
        async ([urlArgument], { name = '', kind = '', urlFile, secretFile, caFile, deploys = [] }) => {
          const { io } = app;
          const url = await readChannelUrl(io, urlArgument, urlFile);
          const [signing_secret, ca_certificate] = [readOptionalFile(io, secretFile), readOptionalFile(io, caFile)];
          const deploy_stacks = deploys.flatMap((value) => value.split(',')).map((stack) => stack.trim());
          const request = { url, name, kind, signing_secret, ca_certificate, deploy_stacks };
          const response = await app.cluster.addAlertChannel(request);
          const { spec } = makeAlertChannel(response.channel ?? {});
          io.out(`${spec.name}\n`);
          io.err(
            spec.kind === 'deadman'
              ? 'The first ping was delivered. The leader now sends one every minute.\n'
              : `A test message was delivered (${spec.kind}). This channel now gets ${describeChannelMessages(spec)}.\n`,
          );
          if (response.signing_secret === '') return;
          io.err('The receiver can check the signatures with this secret. It is not shown again:\n');
          io.out(`${response.signing_secret}\n`);
        },
      ),
    );
};

async function readChannelUrl(io: Io, urlArgument: string | undefined, file: string | undefined): Promise<string> {
  if (urlArgument !== undefined && file !== undefined) throw usageError('give either a URL or --url-file');
  const shouldPrompt = (urlArgument ?? file ?? '-') === '-';
  const url = shouldPrompt ? await io.readSecret('URL of the channel: ') : (urlArgument ?? readOptionalFile(io, file));
  if (url.trim() === '') throw usageError('the URL is empty. "swarm alert add --help" has examples');
  return url;
}

function readOptionalFile(io: Io, file: string | undefined): string {
  if (file === undefined) return '';
  const text = io.readFile(file);
  if (text.trim() === '') throw usageError(`${file} is empty`);
  return text;
}

const usageError = (why: string): Error => swarmError('USAGE', { why });
