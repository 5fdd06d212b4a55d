package corpus

// names are the rows that are written for a defect name.
var names = []row{}
