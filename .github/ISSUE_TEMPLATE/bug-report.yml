name: Bug report
description: Something does not work as the manual says.
body:
  - type: markdown
    attributes:
      value: Issues are public. Report a vulnerability privately, under **Security**, then **Report a vulnerability**.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce it
      description: The commands with their output, and the smallest stack file that shows it. Remove your passwords.
  - type: textarea
    id: report
    attributes:
      label: Output of swarm report
      description: >-
        Run `swarm report` as root on the host that has the problem, or `swarm -H ssh://root@HOST report` on your own
        machine. It also works while the daemon is down. It leaves out secrets, but contains host names, IP addresses,
        paths, and the names of users, services and images, so read it first. If you cannot run it, give your version
        and operating system.
      render: text
    validations:
      required: true
