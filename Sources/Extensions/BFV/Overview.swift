// The BFV engine: a Python program around Microsoft SEAL, and how it is installed and run.
//
// `BFVProgram` is the adapter for the port `BFVEngine`. `BFVSetup` installs the wheels. Assets has the program and the
// hashes of its wheels, which are embedded in the binary.
