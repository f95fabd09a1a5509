package wire

// MaxSeats is the maximum number of seats in a lobby.
const MaxSeats = 1000
