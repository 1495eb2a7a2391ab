// The channels of `[[notify]]`, and the shell that runs the configuration's commands.
