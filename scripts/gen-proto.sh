#!/usr/bin/env bash
# Generates the TypeScript types of proto/*.proto, schema.ts with their whole content, blanks.ts with empty messages,
# and calls.ts with the methods of Control, into proto/gen (or into the folder named as the first argument). Programs
# read the schema, because parsing the .proto files would take 0.1 s at each start.
set -euo pipefail
cd "$(dirname "$0")/.."
out=${1:-proto/gen}
files=(objects.proto cluster.proto container.proto service.proto network.proto network-check.proto node-description.proto node-fault.proto payload.proto route.proto release.proto run.proto revision.proto access.proto alert.proto channel.proto health.proto timeline.proto usage.proto trust.proto version.proto volume.proto encryption.proto host-path.proto dataset.proto image.proto backup.proto control.proto sample.proto dispatcher.proto logs.proto relay.proto ca.proto node.proto raft.proto store.proto tunnel.proto fileset.proto)
rm -rf "$out"
# The options must agree with proto/messages.ts: they decide how a message looks in TypeScript.
node_modules/.bin/proto-loader-gen-types --longs=Number --enums=String --defaults --keepCase \
  --grpcLib=@grpc/grpc-js --targetFileExtension=.ts --importFileExtension=.js \
  --inputTemplate=%sInput --outputTemplate=%s --includeDirs=proto --outDir="$out" \
  "${files[@]}" >/dev/null
# The generator writes an index for each file. Only the indexes of files with a service are imported.
for file in "${files[@]}"; do grep -q '^service ' "proto/$file" || rm "$out/${file%.proto}.ts"; done
node -e '
  const { Root } = require("protobufjs");
  const root = new Root().loadSync(process.argv.slice(1), { keepCase: true });
  const rows = Object.entries(root.lookup("swarm.v1").toJSON().nested).map(([name, each]) => `  ${name}: \`${JSON.stringify(each)}\`,`);
  console.log("// The definitions of swarm.v1 in the JSON of protobufjs. A program parses those that it uses.\nexport const schema: Readonly<Record<string, string>> = {\n" + rows.join("\n") + "\n};");
' "${files[@]/#/proto/}" >"$out/schema.ts"
node -e '
  const { Root, Enum } = require("protobufjs");
  const root = new Root().loadSync(process.argv.slice(1), { keepCase: true }).resolveAll();
  const blankOf = (field) => {
    if (field.repeated) return "[]";
    if (field.map) return "{}";
    if (field.resolvedType instanceof Enum) return JSON.stringify(field.resolvedType.valuesById[0]);
    if (field.resolvedType) return "null";
    return { string: "\"\"", bool: "false", bytes: "Buffer.alloc(0)" }[field.type] ?? "0";
  };
  const rank = (field) => (field.repeated ? 0 : field.map ? 1 : 2);
  const lines = [];
  const add = (type, name) => {
    const fields = type.fieldsArray.filter((field) => !field.partOf).sort((a, b) => rank(a) - rank(b) || a.id - b.id);
    lines.push(`  "${name}": () => ({ ${fields.map((field) => `${field.name}: ${blankOf(field)}`).join(", ")} }),`);
    for (const inner of type.nestedArray) if (inner.fieldsArray) add(inner, `${name}.${inner.name}`);
  };
  for (const type of root.lookup("swarm.v1").nestedArray) if (type.fieldsArray) add(type, type.name);
  console.log("// The values of an empty message.\nexport const blanks: Readonly<Record<string, () => object>> = {\n" + lines.join("\n") + "\n};");
' "${files[@]/#/proto/}" >"$out/blanks.ts"
node -e '
  const { Root } = require("protobufjs");
  const { methodsArray } = new Root().loadSync(process.argv.slice(1), { keepCase: true }).lookup("swarm.v1.Control");
  const type = (name) => `import("./swarm/v1/${name}.js").${name}`;
  const rows = methodsArray.map(({ name, requestType, responseType, responseStream = false }) =>
    `  ${name}: { request: ${type(requestType)}; answer: ${type(responseType)}; answerName: "${responseType}"; isStream: ${responseStream} };`);
  console.log("// The methods of Control.\nexport interface ControlCalls {\n" + rows.join("\n") + "\n}");
' "${files[@]/#/proto/}" >"$out/calls.ts"
