// The addresses at which other machines reach this one: its interfaces, port mapping and discovery on the LAN.
